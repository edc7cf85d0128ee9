package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launcher itself in a checkout made of stand-ins: a `java` that says how it was called,
/// and an `mvn` that makes the jar.
final class LauncherIT {
  private static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();
  private static final String NEWER_THAN_ALL = "99.0.1";
  private static final String SYSTEM_PATH = "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin";

  @TempDir private Path temporary;
  private Path checkout;
  private Path home;
  private Path programs;
  private Path elsewhere;

  @BeforeEach
  void makeCheckout() throws IOException {
    checkout = Files.createDirectories(temporary.resolve("a check'out"));
    home = Files.createDirectory(temporary.resolve("home"));
    programs = Files.createDirectory(temporary.resolve("programs"));
    elsewhere = Files.createDirectory(temporary.resolve("elsewhere"));
    for (String file : List.of("querator", "bin/find-jdk", "bin/run-java", "bin/train-caches")) {
      Path copy = checkout.resolve(file);
      Files.createDirectories(copy.getParent());
      Files.copy(REPOSITORY.resolve(file), copy);
    }
    source("pom.xml");
    source("node/pom.xml");
    source("node/src/main/java/Main.java");
    jdk(home.resolve(".jdks/newest"), NEWER_THAN_ALL);
    // The launcher would prefer the system's java if that were new enough.
    Files.createSymbolicLink(
        programs.resolve("java"), jdk(temporary.resolve("system"), "17.0.9").resolve("bin/java"));
    executable(
        programs.resolve("mvn"),
        """
        #!/bin/sh
        echo "$JAVA_HOME $*" >>"$HOME/builds"
        root=$(dirname "$3")
        [ -f "$HOME/broken" ] && { echo '[ERROR] does not compile'; exit 7; }
        echo '[INFO] Building Querator :: node 1.0   [1/1]'
        mkdir -p "$root/node/target/lib"
        echo jar >"$root/node/target/querator.jar"
        mkdir -p "$root/chaos-tests/target"
        echo jar >"$root/chaos-tests/target/querator-chaos.jar"
        mkdir -p "$root/benchmarks/target"
        echo jar >"$root/benchmarks/target/querator-benchmarks.jar"
        """);
  }

  @Test
  void buildsOnFirstUseAndBecomesTheJvm() throws Exception {
    Run run = launch("bench", "--name", "two words", "*");

    assertThat(run.error())
        .contains("querator: building")
        .contains("querator:   Querator :: node\n")
        .contains("querator: built");
    assertThat(run.output())
        .contains("java of newest, process " + run.pid())
        .contains("in " + elsewhere.toRealPath())
        .endsWith(
            "<-jar><"
                + checkout.toRealPath()
                + "/node/target/querator.jar><bench><--name><two words><*>\n");
    assertThat(run.status()).isEqualTo(5);
    assertThat(builds())
        .singleElement()
        .asString()
        .startsWith(home.resolve(".jdks/newest") + " ")
        .contains("-pl node -am -Dquick")
        .endsWith(" package");
  }

  @Test
  void runsTheChaosTestsInsteadOfANode() throws Exception {
    Run run = launch("chaos", "--quick");

    assertThat(run.output())
        .endsWith(
            "<-jar><"
                + checkout.toRealPath()
                + "/chaos-tests/target/querator-chaos.jar><--quick>\n");
    assertThat(builds()).singleElement().asString().contains("-pl chaos-tests -am -Dquick");
  }

  @Test
  void runsTheComparisonInsteadOfANode() throws Exception {
    Run run = launch("bench", "compare", "--rounds=1");

    assertThat(run.output())
        .endsWith(
            "<-jar><"
                + checkout.toRealPath()
                + "/benchmarks/target/querator-benchmarks.jar><compare><--rounds=1>\n");
    assertThat(builds()).singleElement().asString().contains("-pl benchmarks -am -Dquick");
  }

  @Test
  void buildsAgainOnlyWhenSourcesChange() throws Exception {
    launch();
    launch();
    assertThat(builds()).hasSize(1);

    letTimePass();
    source("queue/src/main/java/Queue.java");
    launch();
    assertThat(builds()).hasSize(2);

    letTimePass();
    source("node/src/test/java/MainTest.java");
    launch();
    assertThat(builds()).hasSize(2);

    letTimePass();
    Files.delete(checkout.resolve("queue/src/main/java/Queue.java"));
    launch();
    assertThat(builds()).hasSize(3);
  }

  @Test
  void buildsForACommandOnlyOnFirstUse() throws Exception {
    launch("queues");
    assertThat(builds()).hasSize(1);

    letTimePass();
    source("queue/src/main/java/Queue.java");
    assertThat(launch("queues").output()).endsWith("<queues>\n");
    assertThat(builds()).hasSize(1);
    launch("cluster");
    assertThat(builds()).hasSize(2);
  }

  @Test
  void buildsNothingAgainForAnyHelp() throws Exception {
    launch("chaos", "--help");
    letTimePass();
    source("queue/src/main/java/Queue.java");

    for (String words : List.of("chaos --help", "demo --help", "bench -h", "server --help")) {
      assertThat(launch(words.split(" ", -1)).status()).as(words).isEqualTo(5);
    }

    assertThat(builds()).hasSize(1);
  }

  @Test
  void takesAJarThatMavenBuiltAfterTheSourcesChanged() throws Exception {
    launch();
    letTimePass();
    source("queue/src/main/java/Queue.java");
    letTimePass();
    source("node/target/querator.jar");

    launch();

    assertThat(builds()).hasSize(1);
  }

  @Test
  void hasANodeTrainTheCachesThatABuildMadeObsolete() throws Exception {
    String training = "<-Dquerator.training=" + checkout.toRealPath() + "/bin/train-caches>";
    assertThat(launch().output()).contains(training);
    assertThat(launch("queues").output()).doesNotContain("training");

    Path cache = source("node/target/querator.aot");
    source("node/target/querator-cli.aot");
    assertThat(launch().output()).contains("AOTCache").doesNotContain("training");

    letTimePass();
    source("queue/src/main/java/Queue.java");
    assertThat(launch().output()).contains(training).doesNotContain("AOTCache");
    assertThat(cache).doesNotExist();
  }

  @Test
  void stopsATrainingWhenItsInputEndsAndLeavesItToTheNextNode() throws Exception {
    launch();
    Path wanted = checkout.resolve("node/target/querator.untrained");
    Path script = checkout.resolve("bin/train-caches");
    executable(checkout.resolve("bin/aot-cache"), "#!/bin/sh\nexec sleep 600\n");
    Process first = start(environment(), script, List.of());
    await().until(() -> Files.notExists(wanted));

    assertThat(finish(start(environment(), script, List.of())).status()).as("second").isZero();
    assertThat(first.isAlive()).isTrue();
    first.getOutputStream().close();

    assertThat(finish(first).status()).isEqualTo(143);
    assertThat(wanted).exists();
  }

  @Test
  void aSecondSignalDoesNotEndTheCleanUpOfATraining() throws Exception {
    executable(
        Files.createDirectories(home.resolve("jdk/bin")).resolve("java"),
        """
        #!/bin/sh
        [ "$3" != --version ] || exit 0
        trap 'kill $PPID; exit' TERM
        touch "$HOME/training"
        while sleep 0.1; do :; done
        """);
    Map<String, String> environment = environment();
    environment.put("JAVA_HOME", home.resolve("jdk").toString());
    environment.put("TMPDIR", elsewhere.toString());
    Process training =
        start(environment, REPOSITORY.resolve("bin/aot-cache"), List.of("querator.jar"));
    await().until(() -> Files.exists(home.resolve("training")));
    assertThat(elsewhere).isNotEmptyDirectory();

    training.toHandle().destroy();

    assertThat(finish(training).status()).isEqualTo(143);
    assertThat(elsewhere).isEmptyDirectory();
  }

  @Test
  void doesNotRepeatATrainingThatFailed() throws Exception {
    launch();
    executable(checkout.resolve("bin/aot-cache"), "#!/bin/sh\necho no room >&2\nexit 1\n");

    finish(start(environment(), checkout.resolve("bin/train-caches"), List.of()));

    assertThat(checkout.resolve("target/aot-cache.log")).hasContent("no room");
    assertThat(launch().output()).doesNotContain("training");
  }

  @Test
  void saysWhyABuildFailedAndTriesAgainNextTime() throws Exception {
    Files.createFile(home.resolve("broken"));

    Run run = launch();

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.output()).isEmpty();
    assertThat(run.error())
        .contains("[ERROR] does not compile")
        .contains("mvn ended with 7")
        .contains("build.log");
    Files.delete(home.resolve("broken"));
    assertThat(launch().status()).isEqualTo(5);
  }

  @Test
  void buildsOnceForTwoStartsAtTheSameTime() throws Exception {
    List<Process> both = List.of(start(environment()), start(environment()));

    for (Process process : both) {
      assertThat(finish(process).status()).isEqualTo(5);
    }
    assertThat(builds()).hasSize(1);
    assertThat(checkout.resolve("target/build.lock")).doesNotExist();
  }

  @Test
  void takesTheLockOfAStartThatWasKilled() throws Exception {
    Process dead = new ProcessBuilder("true").start();
    dead.waitFor();
    Path lock = Files.createDirectories(checkout.resolve("target/build.lock"));
    Files.writeString(lock.resolve("pid"), dead.pid() + "\n");

    assertThat(launch().status()).isEqualTo(5);
  }

  @Test
  void takesJavaHomeIfItIsNewEnough() throws Exception {
    Map<String, String> environment = environment();
    environment.put("JAVA_HOME", jdk(temporary.resolve("my jdk"), "25.0.3").toString());
    assertThat(finish(start(environment)).output()).contains("java of my jdk");

    for (String old : List.of("17.0.9", "25", "25.0.2", "26")) {
      environment.put("JAVA_HOME", jdk(temporary.resolve("old " + old), old).toString());
      assertThat(finish(start(environment)).output()).contains("java of newest");
    }

    environment.put("JAVA_HOME", temporary.resolve("absent").toString());
    assertThat(finish(start(environment)).output()).contains("java of newest");
  }

  @Test
  void takesTheNewestOfTheUsualFolders() throws Exception {
    jdk(home.resolve(".jdks/a"), "99.0.0");
    jdk(home.resolve(".jdks/z"), "99");

    assertThat(launch().output()).contains("java of newest");
  }

  @Test
  void takesTheJavaOnThePathThroughLinksIfItIsNewEnough() throws Exception {
    Path jdk = jdk(temporary.resolve("linked"), "27-ea");
    Files.createSymbolicLink(temporary.resolve("alternative"), jdk.resolve("bin/java"));
    Files.delete(programs.resolve("java"));
    Files.createSymbolicLink(programs.resolve("java"), Path.of("../alternative"));

    assertThat(launch().output()).contains("java of linked");
  }

  @Test
  void passesOptionsToTheJvm() throws Exception {
    Map<String, String> environment = environment();
    environment.put("QUERATOR_JAVA_OPTS", "-Xmx1g -Da=b");

    assertThat(finish(start(environment)).output()).contains("<-Xmx1g><-Da=b><-jar>");
  }

  @Test
  void shortensTheDnsCacheOfANodeBeforeJmxStartsUnlessTheUserSetsIt() throws Exception {
    Map<String, String> environment = environment();
    environment.put("JAVA_TOOL_OPTIONS", "-Dsun.net.inetaddr.ttl=60");

    assertThat(launch().output()).contains("<-Dsun.net.inetaddr.ttl=2>").doesNotContain("stale");
    assertThat(finish(start(environment)).output()).contains("<-jar>").doesNotContain("ttl=2");
  }

  @Test
  void shortensTheCacheOfFailedLookupsBeforeJmxStartsUnlessTheUserSetsIt() throws Exception {
    Map<String, String> environment = environment();
    environment.put("QUERATOR_JAVA_OPTS", "-Dcom.sun.management.jmxremote");
    assertThat(finish(start(environment)).output()).contains("querator.jar!/dns.security>");

    environment.put("JAVA_TOOL_OPTIONS", "-Dsun.net.inetaddr.negative.ttl=60");
    assertThat(finish(start(environment)).output()).contains("<-jar>").doesNotContain("dns.");
  }

  @Test
  void limitsInliningForANodeUnlessTheUserSetsALimit() throws Exception {
    assertThat(launch().output()).contains("<-XX:FreqInlineSize=150><-XX:InlineSmallCode=1000>");
    assertThat(launch("queues").output()).doesNotContain("Inline");
    for (String variable : List.of("QUERATOR_JAVA_OPTS", "JAVA_TOOL_OPTIONS")) {
      Map<String, String> environment = environment();
      environment.put(variable, "-XX:FreqInlineSize=325");

      assertThat(finish(start(environment)).output())
          .contains("<-jar>")
          .doesNotContain("FreqInlineSize=150", "InlineSmallCode");
    }
  }

  @Test
  void asksForHugePagesOnlyIfTheUserHasNotTurnedThemOff() throws Exception {
    Map<String, String> environment = environment();
    environment.put("JAVA_TOOL_OPTIONS", "-XX:-UseTransparentHugePages");

    assertThat(finish(start(environment)).output())
        .contains("<-jar>")
        .doesNotContain("+UseTransparentHugePages");
  }

  @Test
  void startsFromTheAheadOfTimeCache() throws Exception {
    launch();
    Path cache = checkout.toRealPath().resolve("node/target/querator.aot");
    Files.createFile(cache);

    assertThat(launch("bench").output())
        .contains("<-XX:AOTCache=" + cache + ">", "<-XX:Tier2ProfileDelayFactor=1>")
        .endsWith("querator.jar><bench>\n");
    for (String variable : List.of("QUERATOR_JAVA_OPTS", "JAVA_TOOL_OPTIONS")) {
      Map<String, String> environment = environment();
      environment.put(variable, "-Xshare:off");
      Process process = start(environment, checkout.resolve("querator"), List.of("bench"));
      assertThat(finish(process).output()).contains("<bench>").doesNotContain("AOT");
    }
  }

  @Test
  void givesCommandsACacheOfTheirOwn() throws Exception {
    launch();
    Path cache = Files.createFile(checkout.toRealPath().resolve("node/target/querator-cli.aot"));

    assertThat(launch("queues").output()).contains("<-XX:AOTCache=" + cache + ">", "TieredStop");
    assertThat(launch("--listen=:1").output() + launch().output())
        .doesNotContain("AOT", "TieredStop");
  }

  @Test
  void runsWhatStartsNoNodeFromTheJarOfCommands() throws Exception {
    launch();
    Files.createFile(checkout.resolve("node/target/querator-cli.jar"));

    for (String words : List.of("queues", "items -o json", "cluster status", "--help")) {
      assertThat(launch(words.split(" ", -1)).output()).as(words).contains("querator-cli.jar>");
    }
    for (String words :
        List.of(
            "server",
            "cluster",
            "cluster --directory status",
            "demo",
            "bench",
            "--version --check")) {
      assertThat(launch(words.split(" ", -1)).output()).as(words).contains("querator.jar>");
    }
  }

  @Test
  void worksThroughLinks() throws Exception {
    Path link = Files.createSymbolicLink(temporary.resolve("link"), checkout.resolve("querator"));
    Path second = Files.createSymbolicLink(temporary.resolve("second"), link.getFileName());

    Process process = start(environment(), second, List.of("--help"));

    assertThat(finish(process).output()).endsWith("querator.jar><--help>\n");
  }

  @Test
  void runsTheOlderBuildWhereThereIsNoMaven() throws Exception {
    launch();
    letTimePass();
    source("pom.xml");
    Map<String, String> environment = environment();
    environment.put("PATH", withoutMaven());

    Run run = finish(start(environment));

    assertThat(run.error()).contains("no mvn on the PATH: running the older build");
    assertThat(run.status()).isEqualTo(5);
  }

  @Test
  void saysHowToGetMaven() throws Exception {
    Map<String, String> environment = environment();
    environment.put("PATH", withoutMaven());

    Run run = finish(start(environment));

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.error()).contains("Maven 3.10", "https://maven.apache.org/install.html");
  }

  /// @param pid the launcher's process id
  private record Run(long pid, int status, String output, String error) {}

  private Run launch(String... arguments) throws Exception {
    return finish(start(environment(), checkout.resolve("querator"), List.of(arguments)));
  }

  private Process start(Map<String, String> environment) throws IOException {
    return start(environment, checkout.resolve("querator"), List.of());
  }

  private Process start(Map<String, String> environment, Path launcher, List<String> arguments)
      throws IOException {
    var words = new ArrayList<>(List.of(launcher.toString()));
    words.addAll(arguments);
    var builder = new ProcessBuilder(words).directory(elsewhere.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    return builder.start();
  }

  private static Run finish(Process process) throws Exception {
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return new Run(
        process.pid(),
        process.exitValue(),
        new String(process.getInputStream().readAllBytes(), UTF_8),
        new String(process.getErrorStream().readAllBytes(), UTF_8));
  }

  private Map<String, String> environment() {
    return new HashMap<>(Map.of("HOME", home.toString(), "PATH", programs + ":" + SYSTEM_PATH));
  }

  /// A folder with all the programs of the system but `mvn` and `java`.
  private String withoutMaven() throws IOException {
    Path folder = Files.createDirectories(temporary.resolve("without"));
    for (String directory : SYSTEM_PATH.split(":", -1)) {
      if (Files.isDirectory(Path.of(directory))) {
        try (var files = Files.list(Path.of(directory))) {
          for (Path file : files.toList()) {
            Path link = folder.resolve(file.getFileName());
            if (!List.of("mvn", "java").contains(file.getFileName().toString())
                && !Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
              Files.createSymbolicLink(link, file);
            }
          }
        }
      }
    }
    return folder.toString();
  }

  private List<String> builds() throws IOException {
    return Files.readAllLines(home.resolve("builds"));
  }

  private Path source(String name) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, "");
  }

  /// Makes all files older, so that what is written next is newer than the last build, however
  /// coarse the file system's clock is.
  private void letTimePass() throws IOException {
    try (var paths = Files.walk(checkout)) {
      for (Path path : paths.toList()) {
        Instant written = Files.getLastModifiedTime(path).toInstant();
        Files.setLastModifiedTime(path, FileTime.from(written.minus(Duration.ofMinutes(1))));
      }
    }
  }

  private static Path jdk(Path folder, String version) throws IOException {
    Files.createDirectories(folder.resolve("bin"));
    Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    executable(folder.resolve("bin/javac"), "#!/bin/sh\n");
    executable(
        folder.resolve("bin/java"),
        """
        #!/bin/sh
        echo "java of %s, process $$ in $(pwd)"
        printf '<%%s>' "$@"
        echo
        exit 5
        """
            .formatted(folder.getFileName()));
    return folder;
  }

  private static void executable(Path file, String text) throws IOException {
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
