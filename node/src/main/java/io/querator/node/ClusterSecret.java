package io.querator.node;

import io.querator.client.text.TextReader;
import io.querator.node.config.ClusterSettings;
import io.querator.node.config.Secret;
import io.querator.service.finding.Finding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Loads the shared secret with which the nodes of a cluster authenticate each other.
final class ClusterSecret {
  private static final int RANDOM_BYTES = 32;

  private ClusterSecret() {}

  /// Returns the configured secret, or the trimmed content of the secret file. A standalone node
  /// that has neither gets a random secret.
  ///
  /// @throws StartException if the file cannot be read, or holds nothing
  static byte[] of(ClusterSettings cluster) {
    return load("cluster.secret-file", cluster.secret(), cluster.secretFile())
        .orElseGet(ClusterSecret::random);
  }

  /// Returns the secrets that other nodes may sign with, starting with this node's `own`.
  ///
  /// @throws StartException if the file cannot be read, or is empty
  static List<byte[]> accepted(ClusterSettings cluster, byte[] own) {
    return load(
            "cluster.accepted-secret-file", cluster.acceptedSecret(), cluster.acceptedSecretFile())
        .map(second -> List.of(own, second))
        .orElse(List.of(own));
  }

  /// Reminds the operator of an unfinished rotation, which leaves the old secret valid.
  static List<Finding> findings(ClusterSettings cluster) {
    return cluster.acceptedSecret() == null && cluster.acceptedSecretFile() == null
        ? List.of()
        : List.of(
            Finding.warning(
                "second_secret",
                "A second cluster secret is accepted.",
                "Remove cluster.accepted-secret or its file setting when all nodes have the new cluster.secret."));
  }

  private static Optional<byte[]> load(
      String fileSetting, @Nullable Secret secret, @Nullable Path file) {
    return Optional.ofNullable(secret)
        .map(Secret::reveal)
        .or(() -> Optional.ofNullable(file).map(path -> read(fileSetting, path)))
        .map(text -> text.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] random() {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    return random;
  }

  private static String read(String setting, Path file) {
    String text;
    try {
      text = TextReader.read(file).strip();
    } catch (IOException e) {
      throw new StartException("cannot read " + setting + " " + file + ": " + e, e);
    }
    if (text.isEmpty()) {
      throw new StartException(
          setting + " " + file + " is empty: write 16 characters or more into it", null);
    }
    return text;
  }
}
