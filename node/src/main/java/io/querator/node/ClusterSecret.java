package io.querator.node;

import io.querator.cli.yaml.FileText;
import io.querator.node.config.ClusterSettings;
import io.querator.node.config.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;

/// Loads the shared secret with which the nodes of a cluster authenticate each other.
final class ClusterSecret {
  private static final int RANDOM_BYTES = 32;

  private ClusterSecret() {}

  /// Returns the configured secret, or the trimmed content of the secret file. A standalone node
  /// that has neither gets a random secret.
  ///
  /// @throws StartException if the file cannot be read, or holds nothing
  static byte[] of(ClusterSettings cluster) {
    Secret secret = cluster.secret();
    Path file = cluster.secretFile();
    if (secret != null) {
      return secret.reveal().getBytes(StandardCharsets.UTF_8);
    }
    if (file != null) {
      return read(file).getBytes(StandardCharsets.UTF_8);
    }
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    return random;
  }

  private static String read(Path file) {
    String text;
    try {
      text = FileText.read(file).strip();
    } catch (IOException e) {
      throw new StartException("cannot read cluster.secret-file " + file + ": " + e, e);
    }
    if (text.isEmpty()) {
      throw new StartException(
          "cluster.secret-file " + file + " is empty: write 16 characters or more into it", null);
    }
    return text;
  }
}
