package io.querator.runner;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What one call of `bin/test` runs.
///
/// @param name the directory of its results
/// @param classes the selected classes; empty for the core tests, which Maven selects by their tags
/// @param checks the arguments of `bin/check-compatibility`; empty for all checks
/// @param programs what the tests use besides the JDK and Maven
record Plan(
    String name,
    Set<Stage> stages,
    List<TestClass> classes,
    List<String> checks,
    List<String> programs) {
  private static final int NAME_LENGTH_MAX = 80;

  /// Returns the plan for the words on the command line, which [Main] describes.
  ///
  /// @throws IllegalArgumentException if a word selects nothing
  static Plan of(Path root, List<String> words) throws IOException {
    if (words.isEmpty()) {
      return new Plan("core", Set.of(Stage.CORE), List.of(), List.of(), List.of());
    }
    Map<String, Area> areas = Area.all(root);
    List<TestClass> all = TestClass.runnable(root);
    String name = String.join(" ", words);
    List<String> programs = programs(areas.values().stream());
    return switch (name) {
      case "ci" ->
          new Plan(
              name,
              EnumSet.of(Stage.REGULAR, Stage.COMPATIBILITY, Stage.CHAOS),
              all,
              List.of("--quick"),
              programs);
      case "all" ->
          new Plan(name, EnumSet.range(Stage.REGULAR, Stage.PACKAGES), all, List.of(), programs);
      case "figures" ->
          new Plan(
              name,
              EnumSet.of(Stage.REGULAR, Stage.MEASUREMENT),
              all.stream().filter(Stage.MEASUREMENT::mayRun).toList(),
              List.of(),
              programs);
      default -> selection(words, areas, all);
    };
  }

  private static Plan selection(List<String> words, Map<String, Area> areas, List<TestClass> all) {
    Set<Stage> stages = EnumSet.of(Stage.REGULAR, Stage.CHAOS, Stage.LONG, Stage.FAULTS);
    Set<TestClass> classes = new LinkedHashSet<>();
    Set<String> checks = new TreeSet<>();
    List<Area> used = new ArrayList<>();
    for (String word : words) {
      Area area = areas.get(word);
      List<TestClass> named = all.stream().filter(test -> test.simpleName().equals(word)).toList();
      if (area != null) {
        all.stream().filter(area::contains).forEach(classes::add);
        checks.addAll(area.checks());
        used.add(area);
      } else if (named.isEmpty()) {
        throw new IllegalArgumentException(
            "'%s' is not an area or a test class. Give 'all', 'ci' or 'figures' alone, or any of: %s"
                .formatted(word, String.join(" ", areas.keySet())));
      }
      for (TestClass test : named) {
        classes.add(test);
        Stage.TAGGED.stream().filter(stage -> stage.mayRun(test)).forEach(stages::add);
        if (test.isIntegrationTest() && !test.tags().contains("basic")) {
          areas.values().stream().filter(other -> other.contains(test)).forEach(used::add);
        }
      }
    }
    if (!checks.isEmpty()) {
      stages.add(Stage.COMPATIBILITY);
    }
    String name = String.join("-", words);
    if (name.length() > NAME_LENGTH_MAX) {
      name = words.getFirst() + "-" + Integer.toHexString(name.hashCode());
    }
    return new Plan(
        name, stages, List.copyOf(classes), List.copyOf(checks), programs(used.stream()));
  }

  static List<String> programs(Stream<Area> areas) {
    return areas.flatMap(area -> area.programs().stream()).distinct().sorted().toList();
  }

  boolean isCore() {
    return stages.contains(Stage.CORE);
  }

  boolean isCi() {
    return name.equals("ci");
  }

  /// Whether this is a run with long tests and all random histories, which can be resumed.
  boolean isThorough() {
    return !isCore() && !isCi();
  }

  /// Whether it is an error if the run ends without a result for the class.
  boolean expects(TestClass test) {
    return stages.stream().anyMatch(stage -> stage.mustRun(test));
  }

  /// Returns the command that runs the stage's tests of the given classes.
  List<String> command(Stage stage, Collection<TestClass> open, List<String> mavenOptions) {
    List<String> command = new ArrayList<>(stage.command());
    if (stage == Stage.COMPATIBILITY) {
      command.addAll(checks);
      return command;
    }
    command.addAll(List.of("--batch-mode", "-Dmaven.test.failure.ignore"));
    if (isThorough() || Stage.TAGGED.contains(stage)) {
      command.addAll(
          List.of(
              "-Dquerator.seeds=all",
              "-Dtest=" + files(open.stream().filter(test -> !test.isIntegrationTest())),
              "-Dit.test=" + files(open.stream().filter(TestClass::isIntegrationTest)),
              "-Dsurefire.failIfNoSpecifiedTests=false",
              "-Dfailsafe.failIfNoSpecifiedTests=false",
              "-Dmaven.test.redirectTestOutputToFile",
              "--also-make",
              "--projects",
              classes.stream()
                  .filter(stage::mayRun)
                  .map(TestClass::module)
                  .distinct()
                  .collect(joining(","))));
    }
    command.addAll(mavenOptions);
    return command;
  }

  private static String files(Stream<TestClass> classes) {
    String files = classes.map(TestClass::file).collect(joining(","));
    return files.isEmpty() ? "none" : files;
  }
}
