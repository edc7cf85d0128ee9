package io.querator.cli.text;

import io.querator.client.text.TextReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The API key that commands call a node with.
public final class NodeKey {
  /// The environment variable that holds the key.
  public static final String VARIABLE = "QUERATOR_API_KEY";

  /// The key file in a node's data folder, which only the node's user can read.
  private static final String FILE = "admin-key";

  private static final Set<String> THIS_MACHINE = Set.of("localhost", "127.0.0.1", "[::1]");

  private NodeKey() {}

  /// Returns the key from the environment or, for a local node, from its data folder.
  public static Optional<String> of(URI node) {
    return of(node, System.getenv());
  }

  public static Optional<String> of(URI node, Map<String, String> environment) {
    String given = environment.getOrDefault(VARIABLE, "").strip();
    if (!given.isEmpty()) {
      return Optional.of(given);
    }
    return THIS_MACHINE.contains(String.valueOf(node.getHost()))
        ? in(Path.of(environment.getOrDefault("QUERATOR_DATA", "data")))
        : Optional.empty();
  }

  /// Returns the key that a node created on its first start with authentication, if any.
  ///
  /// @param data the data folder of the node
  public static Optional<String> in(Path data) {
    Path file = data.resolve(FILE);
    if (!Files.isReadable(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(TextReader.read(file).strip());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + ": " + e, e);
    }
  }
}
