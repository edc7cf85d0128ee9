package io.querator.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Fails if a test of this project belongs to no command.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class InventoryTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern TEST =
      Pattern.compile("(?m)^ {2,4}@(Test|TestFactory|TestTemplate|\\w+Test)\\b");

  /// The files that the SDKs' check scripts run.
  private static final Pattern RUN_BY_SDK_CHECKS =
      Pattern.compile(
          "sdk/python/tests/(\\w+/)?test_\\w+\\.py|sdk/typescript/test/(\\w+/)?[\\w-]+\\.test\\.js");

  /// `TypeScriptHostsIT` and `SpringExamplesIT` run these.
  private static final List<String> TESTS_OF_EXAMPLES =
      List.of(
          "examples/commonjs/handlers.test.ts",
          "examples/spring-boot/src/test/java/com/example/signup/MailerIT.java",
          "examples/spring-boot/src/test/java/com/example/signup/SignUpsTest.java",
          "examples/spring-boot/src/test/java/com/example/signup/SignUpsWebTest.java");

  private final List<TestClass> all;
  private final List<TestClass> runnable;
  private final Map<String, Area> areas;

  InventoryTest() throws IOException {
    all = TestClass.all(ROOT);
    runnable = all.stream().filter(TestClass::isRunnable).toList();
    areas = Area.all(ROOT);
  }

  @Test
  void everyTestIsInAClassThatMavenRuns() {
    assertThat(all)
        // These are no tests, but the tools that record.sh runs after a release.
        .filteredOn(one -> !one.simpleName().endsWith("Recorder"))
        .filteredOn(one -> !one.isRunnable() && TEST.matcher(one.source()).find())
        .filteredOn(
            one -> runnable.stream().noneMatch(test -> test.source().contains(one.source())))
        .as("classes with tests that are not named …Test or …IT, and that no such class extends")
        .isEmpty();
  }

  @Test
  void everyTestFileIsInAModuleOrInTheSuiteOfAnSdk() throws IOException {
    List<String> known = new ArrayList<>(TESTS_OF_EXAMPLES);
    all.forEach(one -> known.add(one.path()));

    assertThat(files())
        .filteredOn(
            file -> file.matches(".*(Test\\.java|IT\\.java|/test_\\w+\\.py|\\.test\\.[cm]?[jt]s)"))
        .isNotEmpty()
        .filteredOn(file -> !known.contains(file) && !RUN_BY_SDK_CHECKS.matcher(file).matches())
        .as("test files that no command runs")
        .isEmpty();
  }

  @Test
  void everyClassIsInAnArea() {
    assertThat(runnable)
        .filteredOn(test -> areas.values().stream().noneMatch(area -> area.contains(test)))
        .as("classes that tests/areas.properties does not select")
        .isEmpty();
  }

  @Test
  void everyAreaHasTestsInCi() throws IOException {
    List<TestClass> inCi = runnable.stream().filter(Plan.of(ROOT, List.of("ci"))::expects).toList();

    assertThat(areas)
        .allSatisfy((name, area) -> assertThat(inCi).as(name).anyMatch(area::contains));
  }

  @Test
  void everyTagSelectsACommand() {
    assertThat(runnable)
        .allSatisfy(test -> assertThat(test.tags()).as(test.path()).isSubsetOf(knownTags(test)));
  }

  @Test
  void everyClassBelongsToTheFullRunOrTheFiguresOrASearch() throws IOException {
    Plan full = Plan.of(ROOT, List.of("all"));
    Plan figures = Plan.of(ROOT, List.of("figures"));

    assertThat(runnable)
        .filteredOn(test -> !full.expects(test) && !figures.expects(test))
        .allMatch(Stage.SOAK::mayRun);
  }

  @Test
  void theSearchesNameOnlyRealClassesAndAllThatAreTaggedSoak() throws IOException {
    List<String> named =
        Soak.Search.all(ROOT).stream()
            .map(Soak.Search::command)
            .filter(command -> command.startsWith("bin/test "))
            .flatMap(command -> Stream.of(command.split(" ")).skip(1))
            .filter(word -> !word.startsWith("-D"))
            .toList();

    assertThat(runnable).extracting(TestClass::simpleName).containsAll(named);
    assertThat(runnable)
        .filteredOn(Stage.SOAK::mayRun)
        .extracting(TestClass::simpleName)
        .as("the classes that %s must name", Soak.FILE)
        .isSubsetOf(named);
  }

  @Test
  void noTwoClassesWriteTheSameReport() {
    assertThat(runnable).extracting(TestClass::name).doesNotHaveDuplicates();
  }

  private static List<String> knownTags(TestClass test) {
    if (!test.isIntegrationTest()) {
      return List.of("slow", "long");
    }
    return switch (test.module()) {
      case "tests/server" -> List.of("long", "soak", "measurement", "basic", "timed");
      case "tests/storage" -> List.of("long", "measurement", "basic");
      case "deploy/packaging" -> List.of("long", "measurement", "packages");
      case "chaos-tests" -> List.of("long", "chaos", "faults", "soak");
      case "tests/simulation" -> List.of("long", "soak");
      default -> List.of("long", "measurement");
    };
  }

  private static List<String> files() throws IOException {
    List<String> files = new ArrayList<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String path = ROOT.relativize(directory).toString();
            return path.matches("data|(.*/)?(\\..*|target|node_modules|venv)")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.add(ROOT.relativize(file).toString());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            // A node's data directory can belong to another user.
            return file.endsWith("data")
                ? FileVisitResult.CONTINUE
                : super.visitFileFailed(file, e);
          }
        });
    return files;
  }
}
