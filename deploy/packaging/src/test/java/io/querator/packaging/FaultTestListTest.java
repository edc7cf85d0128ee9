package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares `.ci/fault-tests.txt` with the sources. CI would never run a long test that is missing
/// there, and Maven ignores a name that matches no test.
final class FaultTestListTest {
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
  private static final Pattern LONG = Pattern.compile("@Tag\\(\"long\"\\)");

  private record TestClass(String name, String source) {
    boolean isAbstract() {
      return source.contains("abstract class " + name + " ");
    }

    boolean hasLongTests(List<TestClass> all) {
      return LONG.matcher(source).find()
          || superclass()
              .flatMap(parent -> all.stream().filter(other -> other.name.equals(parent)))
              .anyMatch(parent -> parent.hasLongTests(all));
    }

    private Stream<String> superclass() {
      return Pattern.compile("class " + name + "\\s+extends (\\w+)")
          .matcher(source)
          .results()
          .map(match -> match.group(1));
    }
  }

  @Test
  void everyClassWithLongTestsIsInExactlyOneShare() throws IOException {
    List<TestClass> all = testClasses();

    List<String> withLongTests =
        all.stream()
            .filter(one -> !one.isAbstract() && one.hasLongTests(all))
            .map(TestClass::name)
            .distinct()
            .toList();

    assertThat(listed())
        .as("the classes in .ci/fault-tests.txt")
        .containsExactlyInAnyOrderElementsOf(withLongTests);
  }

  private static List<String> listed() throws IOException {
    return Files.readAllLines(Shell.ROOT.resolve(".ci/fault-tests.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .flatMap(line -> Stream.of(line.split(",", -1)))
        .toList();
  }

  private static List<TestClass> testClasses() throws IOException {
    List<TestClass> classes = new ArrayList<>();
    String pom = Files.readString(Shell.ROOT.resolve("pom.xml"));
    for (MatchResult module : MODULE.matcher(pom).results().toList()) {
      try (Stream<Path> files = Files.walk(Shell.ROOT.resolve(module.group(1), "src/test/java"))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          String name = file.getFileName().toString().replace(".java", "");
          classes.add(new TestClass(name, Files.readString(file)));
        }
      }
    }
    return classes;
  }
}
