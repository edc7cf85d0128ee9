package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the lists of classes in `package-info.java`, and the names of the internal packages.
class PackageInfoTest {
  private static final Path SOURCES = Path.of("src/main/java/io/querator/client");
  private static final Path TYPESCRIPT = Path.of("../typescript/src");
  private static final Pattern HEADING = Pattern.compile("(?m)^/// # (.+)$");
  private static final Pattern CLASS_NAME = Pattern.compile("`([A-Z]\\w*)`");

  @ParameterizedTest
  @MethodSource("packagesWithLists")
  void listsEachClassOnceUnderAHeading(String name) throws IOException {
    Path folder = SOURCES.resolve(name);
    String text = Files.readString(folder.resolve("package-info.java"));
    List<String> classes =
        children(folder).stream()
            .filter(file -> file.matches("[A-Z]\\w*\\.java"))
            .map(file -> file.replace(".java", ""))
            .toList();

    List<String> listed = matches(CLASS_NAME, HEADING.split(text, 2)[1]);

    assertThat(listed)
        .as("the classes under the headings of %s/package-info.java", folder)
        .containsExactlyInAnyOrderElementsOf(classes);
  }

  static Stream<String> packagesWithLists() throws IOException {
    return Stream.concat(
        Stream.of(".", "task"),
        children(SOURCES.resolve("internal")).stream().map(name -> "internal/" + name));
  }

  @Test
  void hasAnInternalPackageForEachFolderOfTheTypeScriptSdk() throws IOException {
    List<String> folders =
        children(TYPESCRIPT).stream()
            .filter(name -> Files.isDirectory(TYPESCRIPT.resolve(name)))
            .toList();

    assertThat(children(SOURCES.resolve("internal"))).containsExactlyInAnyOrderElementsOf(folders);
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static List<String> children(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
