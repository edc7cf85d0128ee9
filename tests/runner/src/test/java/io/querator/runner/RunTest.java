package io.querator.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the area of a small project, with a stand-in for Maven that writes the given reports.
final class RunTest {
  @TempDir private Path root;

  /// The XML inside the test case, by stage and class. Other classes get no report.
  private final Map<String, String> outcomes =
      new HashMap<>(Map.of("regular/AIT", "", "regular/BIT", "", "long/BIT", ""));

  private final List<String> started = new ArrayList<>();
  private String script = "exit 0";
  private String output = "";

  @BeforeEach
  void createProject() throws IOException {
    write("pom.xml", "<module>shop</module>");
    write("tests/areas.properties", "shop.paths = /[AB]IT");
    write(".ci/allowed-skips.txt", "BIT: It needs IPv6.");
    write("shop/src/test/java/AIT.java", "class AIT {}");
    write("shop/src/test/java/BIT.java", "class BIT extends Contract {}");
    write("shop/src/test/java/CIT.java", "class CIT {}");
    write("shop/src/test/java/Contract.java", "abstract class Contract {\n@Tag(\"long\")\n}");
  }

  @Test
  void runsTheAreaWithItsInheritedLongTests() throws Exception {
    assertThat(run("v1", false)).isTrue();

    assertThat(started).containsExactly("regular/AIT", "regular/BIT", "long/BIT");
    assertThat(output)
        .containsPattern("\\d+:\\d\\d  long\n +0:00  faults\nSlowest test classes:\n +1 s  AIT")
        .endsWith("3 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void listsAnInconclusiveChaosRunInTheSummary() throws Exception {
    outcomes.put("regular/AIT", "<system-out>judging\nINCONCLUSIVE: 1 late\n</system-out>");

    assertThat(run("v1", false)).isTrue();

    assertThat(output).endsWith("AIT: INCONCLUSIVE: 1 late\n3 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void resumesWithTheClassesThatHaveNoResultAndReportsAll() throws Exception {
    outcomes.keySet().retainAll(List.of("regular/AIT"));
    script = "exit 130";
    assertThat(run("v1", false)).isFalse();
    outcomes.putAll(Map.of("regular/BIT", "", "long/BIT", ""));
    script = "exit 0";

    assertThat(run("v1", false)).isTrue();

    assertThat(started).containsExactly("regular/BIT", "long/BIT");
    assertThat(output).endsWith("3 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void startsAgainAfterAChangeUnlessAskedToResume() throws Exception {
    outcomes.put("regular/AIT", "<failure/>");
    run("v1", false);

    assertThat(run("v2", true)).isFalse();
    assertThat(started).containsExactly("regular/AIT");

    run("v2", false);
    assertThat(started).containsExactly("regular/AIT");

    run("v3", false);
    assertThat(started).hasSize(3);
  }

  @Test
  void startsAgainAfterARunThatPassed() throws Exception {
    run("v1", false);

    run("v1", true);

    assertThat(started).hasSize(3);
  }

  @Test
  void printsTheLogsOfAFailedTest() throws Exception {
    outcomes.put(
        "regular/AIT",
        """
        <error type="java.io.IOException" message="refused">java.io.IOException: refused
          Suppressed: io.querator.storage.ServerLog: mongod.log
        disk is full
        </error><system-out>partition closed</system-out>\
        """);

    assertThat(run("v1", false)).isFalse();

    assertThat(output)
        .containsSubsequence("partition closed", "disk is full", "FAILED AIT#works", "refused")
        .endsWith("2 passed, 1 failed, 0 skipped\n");
  }

  @Test
  void printsBothEndsOfALongFailure() throws Exception {
    outcomes.put(
        "regular/AIT",
        "<failure message='npm printed:%s&#10;the last case failed'/>"
            .formatted("&#10;a case passed".repeat(500)));

    assertThat(run("v1", false)).isFalse();

    assertThat(output).containsSubsequence("npm printed:", "...", "the last case failed");
    assertThat(output.lines()).hasSizeLessThan(100);
  }

  @Test
  void failsForASkippedTestUnlessItIsListed() throws Exception {
    outcomes.put("regular/AIT", "<skipped message='mongod is not on the PATH'/>");
    outcomes.put("regular/BIT", "<skipped/>");

    assertThat(run("v1", false)).isFalse();

    assertThat(output).contains("mongod is not on the PATH", "1 passed, 1 failed, 1 skipped");
  }

  @Test
  void failsForAClassThatDidNotRunAndTriesItAgain() throws Exception {
    outcomes.remove("regular/AIT");

    assertThat(run("v1", false)).isFalse();
    assertThat(output).containsSubsequence("FAILED to run 1 of the classes", "AIT");

    outcomes.put("regular/AIT", "");
    assertThat(run("v1", false)).isTrue();
  }

  @Test
  void failsWithTheErrorsOfABrokenBuild() throws Exception {
    script = "echo BUILD FAILURE; echo '[ERROR] cannot find symbol'; exit 1";

    assertThat(run("v1", false)).isFalse();

    assertThat(output).contains("with status 1", "cannot find symbol");
  }

  @Test
  void failsIfMavenCountsAFailureThatNoReportHas() throws Exception {
    script = "echo '[ERROR] Tests run: 2, Failures: 0, Errors: 1, Skipped: 0'";

    assertThat(run("v1", false)).isFalse();
  }

  @Test
  void failsIfMavenHasKilledAJvmAtItsTimeLimit() throws Exception {
    script = "echo '[ERROR] There was a timeout in the fork'";

    assertThat(run("v1", false)).isFalse();
  }

  @Test
  void namesTheAreasWhenAWordSelectsNothing() {
    assertThatThrownBy(() -> Plan.of(root, List.of("shpo")))
        .hasMessageContainingAll("'shpo'", "any of: shop");
  }

  @Test
  void leavesOutOfCiOnlyWhatTheCoreRanCompletelyOnTheSameSources() throws Exception {
    write("target/tests/core/core/passed", "v1");
    for (String name : List.of("FastTest", "MixedTest", "SkippedTest")) {
      write(
          "shop/src/test/java/" + name + ".java", name.equals("MixedTest") ? "@Tag(\"slow\")" : "");
      write(
          "target/tests/core/core/surefire-reports/TEST-" + name + ".xml",
          "<testsuite time='1'><testcase name='works'>%s</testcase></testsuite>"
              .formatted(name.equals("SkippedTest") ? "<skipped/>" : ""));
    }
    write("shop/src/test/java/BasicIT.java", "@Tag(\"basic\")");
    write(
        "target/tests/core/core/failsafe-reports/TEST-BasicIT.xml",
        "<testsuite time='1'><testcase name='works'/></testsuite>");

    assertThat(excludedFromCi("v1"))
        .containsExactlyInAnyOrder("**/*$*", "FastTest.java", "BasicIT.java");
    assertThat(excludedFromCi("v2")).containsExactly("**/*$*");
  }

  private List<String> excludedFromCi(String fingerprint) throws Exception {
    List<String> words = new ArrayList<>();
    Run.Launcher launcher =
        command -> {
          words.addAll(command);
          return new ProcessBuilder("true").start();
        };
    var out = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
    Run run = new Run(root, Plan.of(root, List.of("ci")), launcher, out);
    run.prepare(fingerprint, false);
    run.execute(List.of());
    String file = property(words, "surefire.excludesFile");
    assertThat(property(words, "failsafe.excludesFile")).isEqualTo(file);
    return Files.readAllLines(Path.of(file));
  }

  private boolean run(String fingerprint, boolean despiteChanges) throws Exception {
    started.clear();
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    Run run = new Run(root, Plan.of(root, List.of("shop")), this::maven, out);
    run.prepare(fingerprint, despiteChanges);
    boolean passed = run.execute(List.of());
    output = bytes.toString(UTF_8);
    return passed;
  }

  private Process maven(List<String> command) throws IOException {
    Path reports = Path.of(property(command, "test.reports"));
    for (String name : property(command, "it.test").replace(".java", "").split(",", -1)) {
      String key = reports.getFileName() + "/" + name;
      started.add(key);
      if (outcomes.containsKey(key)) {
        Files.writeString(
            reports.resolve("TEST-" + name + ".xml"),
            "<testsuite time='1'><testcase name='works'>%s</testcase></testsuite>"
                .formatted(outcomes.get(key)));
      }
    }
    return new ProcessBuilder("sh", "-c", script).start();
  }

  private static String property(List<String> command, String name) {
    return command.stream()
        .filter(word -> word.startsWith("-D" + name + "="))
        .findFirst()
        .orElseThrow()
        .split("=", 2)[1];
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }
}
