package io.querator.cli.spawn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs real programs.
@Timeout(60)
@Tag("slow")
final class SpawnerTest {
  @AutoClose private final Spawner spawner = new Spawner();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(byte[] stdin, String... command) throws IOException, InterruptedException {
    return spawner.run(
        List.of(command),
        Map.of("HOME", "a=b c"),
        new Streams(stdin, out::writeBytes, err::writeBytes));
  }

  private int sh(String script) throws IOException, InterruptedException {
    return run(new byte[0], "/bin/sh", "-c", script);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4096, 4097, 1_000_000})
  void carriesEveryByte(int length) throws Exception {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);

    assertThat(run(bytes, "/bin/sh", "-c", "tee /dev/stderr")).isZero();

    assertThat(out.toByteArray()).isEqualTo(bytes);
    assertThat(err.toByteArray()).isEqualTo(bytes);
  }

  @Test
  void tellsHowAProgramHasEnded() throws Exception {
    assertThat(sh("exit 255")).isEqualTo(255);
    assertThat(sh("kill -9 $$")).isEqualTo(137);
    assertThat(run(new byte[1_000_000], "/bin/sh", "-c", "exec <&- >&- 2>&-; sleep 0.1; exit 3"))
        .isEqualTo(3);
  }

  @Test
  void putsVariablesOverOurs() throws Exception {
    run(new byte[0], "/usr/bin/env");

    assertThat(out.toString(UTF_8).lines().filter(line -> line.matches("(HOME|PATH)=.*")))
        .containsExactlyInAnyOrder("HOME=a=b c", "PATH=" + System.getenv("PATH"));
  }

  @Test
  void runsAScriptWithoutAnInterpreterLine(@TempDir Path folder) throws Exception {
    Path script = Files.writeString(folder.resolve("job"), "exit $1");
    assertThatThrownBy(() -> run(new byte[0], script.toString()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(script.toString());

    assertThat(script.toFile().setExecutable(true)).isTrue();

    assertThat(run(new byte[0], script.toString(), "7")).isEqualTo(7);
  }

  @Test
  void doesNotWaitForWhatRunsInTheBackground() throws Exception {
    assertThat(sh("sleep 100 >&2 & echo $!")).isZero();

    assertThat(printedProcess().orElseThrow().destroy()).isTrue();
  }

  @Test
  void readsWhatChildrenWriteJustAfterTheProgramHasExited() throws Exception {
    // The child writes only when its parent is gone.
    assertThat(sh("(while kill -0 $$ 2>&-; do :; done; echo a; echo b >&2; echo c) &")).isZero();

    assertThat(out.toString(UTF_8)).isEqualTo("a\nc\n");
    assertThat(err.toString(UTF_8)).isEqualTo("b\n");
  }

  @Test
  void takesNothingFromABackgroundProcessAfterTheJob(@TempDir Path folder) throws Exception {
    Path go = folder.resolve("go");
    Path refused = folder.resolve("refused");
    // The pause keeps the shell from spinning while it waits for the test.
    String script =
        "(trap '' PIPE; until [ -e $0 ]; do sleep 0.05; done; echo late >&2 || touch $1) &";
    run(new byte[0], "/bin/sh", "-c", script, go.toString(), refused.toString());

    Files.createFile(go);

    await().forever().until(() -> Files.exists(refused));
    assertThat(err.size()).isZero();
  }

  @Test
  void endsAProgramWhenInterrupted() {
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Integer> status = thread.submit(() -> sh("echo $$; exec sleep 100"));
      await().forever().until(() -> out.size() > 0);

      thread.shutdownNow();

      assertThatThrownBy(status::get).hasCauseInstanceOf(InterruptedException.class);
      await().forever().until(() -> printedProcess().isEmpty());
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void endsTheOrphansOfAnInterruptedProgramButNotThoseOfAnother() throws Exception {
    String orphan = "pid=$(sleep 100 >/dev/null 2>&1 & echo $!); echo $pid";
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Integer> status = thread.submit(() -> sh(orphan + "; exec sleep 100"));
      await().forever().until(() -> out.size() > 0);
      ProcessHandle own = printedProcess().orElseThrow();
      out.reset();
      sh(orphan);
      ProcessHandle other = printedProcess().orElseThrow();

      thread.shutdownNow();

      assertThatThrownBy(status::get).hasCauseInstanceOf(InterruptedException.class);
      // A zombie counts as alive until it is reaped, but has no command.
      await().forever().until(() -> own.info().command().isEmpty());
      assertThat(other.info().command()).isPresent();
      other.destroy();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void leaksNoDescriptorsAndBlocksNoSignals() throws Exception {
    UnixOperatingSystemMXBean system =
        ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class);
    long before = system.getOpenFileDescriptorCount();
    for (int i = 0; i < 50; i++) {
      sh("true");
      assertThatThrownBy(() -> run(new byte[0], "/no/such/program"))
          .isInstanceOf(IOException.class);
    }
    sh("ls /proc/$$/fd; true");
    run(new byte[0], "/bin/grep", "SigBlk", "/proc/self/status");

    assertThat(out.toString(UTF_8)).matches("0\n1\n2\nSigBlk:\t0+\n");
    assertThat(system.getOpenFileDescriptorCount()).isLessThan(before + 40);
  }

  private Optional<ProcessHandle> printedProcess() {
    return ProcessHandle.of(Long.parseLong(out.toString(UTF_8).strip()));
  }
}
