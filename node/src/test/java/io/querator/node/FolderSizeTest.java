package io.querator.node;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps each folder of shipped source small enough to be understood from its listing.
final class FolderSizeTest {
  private static final long FILES_MAX = 50;
  private static final Path ROOT = Path.of("..");

  @Test
  void noFolderHasMoreThanFiftyFiles() throws IOException {
    Map<Path, Long> sizes = new HashMap<>();
    for (Path sources : sourceFolders()) {
      try (Stream<Path> files = Files.walk(sources)) {
        sizes.putAll(
            files
                .filter(file -> Files.isRegularFile(file) && !file.toString().endsWith(".pyc"))
                .collect(groupingBy(Path::getParent, counting())));
      }
    }

    assertThat(sizes).containsKey(ROOT.resolve("sdk/java/src/main/java/io/querator/client/work"));
    assertThat(sizes.entrySet()).filteredOn(folder -> folder.getValue() > FILES_MAX).isEmpty();
  }

  private static List<Path> sourceFolders() throws IOException {
    Stream<Path> sdks =
        Stream.of("java/src/main", "spring-boot/src/main", "python/src", "typescript/src")
            .map(ROOT.resolve("sdk")::resolve);
    try (Stream<Path> modules = Files.list(ROOT)) {
      return Stream.concat(
              sdks, modules.map(module -> module.resolve("src/main")).filter(Files::isDirectory))
          .toList();
    }
  }
}
