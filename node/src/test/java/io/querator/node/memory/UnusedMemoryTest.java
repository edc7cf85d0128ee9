package io.querator.node.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class UnusedMemoryTest {
  @ParameterizedTest
  @CsvSource({
    "-Xmx256m, shrunk=true again=false period=0 free=70",
    "-Xms256m, shrunk=false again=false period=0 free=70",
    "-XX:MaxHeapFreeRatio=100, shrunk=false again=false period=0 free=100",
    "-XX:G1PeriodicGCInterval=0, shrunk=false again=false period=0 free=70"
  })
  void shrinksTheHeapOnceUnlessAnOptionForbidsIt(String option, String expected)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseG1GC",
            "-XX:TieredStopAtLevel=1",
            "-XX:InitialHeapSize=256m",
            "-XX:MinHeapSize=8m",
            "-Xmx256m",
            option,
            "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
            "-cp",
            System.getProperty("java.class.path"),
            QuietProcess.class.getName());
    builder.environment().remove("JAVA_TOOL_OPTIONS");

    try (var output = builder.redirectErrorStream(true).start().getInputStream()) {
      assertThat(new String(output.readAllBytes(), UTF_8)).contains(expected);
    }
  }

  static final class QuietProcess {
    private QuietProcess() {}

    public static void main(String[] arguments) {
      UnusedMemory memory = new UnusedMemory();
      Instant deadline = Instant.now().plusSeconds(120);
      checkUntilQuiet(memory);
      while (memory.isShrinking() && Instant.now().isBefore(deadline)) {
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        memory.check();
      }
      checkUntilQuiet(memory);
      var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      System.out.printf(
          "shrunk=%s again=%s period=%s free=%s%n",
          Runtime.getRuntime().totalMemory() < (64 << 20),
          memory.isShrinking(),
          jvm.getVMOption("G1PeriodicGCInterval").getValue(),
          jvm.getVMOption("MaxHeapFreeRatio").getValue());
    }

    /// One collection may interrupt the quiet checks.
    private static void checkUntilQuiet(UnusedMemory memory) {
      for (int i = 0; i <= 2 * UnusedMemory.QUIET_CHECKS; i++) {
        memory.check();
      }
    }
  }
}
