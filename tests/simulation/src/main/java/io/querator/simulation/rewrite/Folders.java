package io.querator.simulation.rewrite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Operations on whole trees of files.
public final class Folders {
  private Folders() {}

  static List<Path> files(Path root, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  /// Does nothing if the folder does not exist.
  public static void delete(Path root) throws IOException {
    if (Files.exists(root)) {
      for (Path file : files(root, "").reversed()) {
        Files.delete(file);
      }
    }
  }
}
