package io.querator.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JvmTuningTest {
  private static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";

  @TempDir private Path settings;

  @Test
  void hasTheOptionsOfTheLauncher() throws IOException {
    describeKernel("always [madvise] never", 2);

    assertThat(Files.readString(Path.of("../bin/run-java")).split("[\\s\"]", -1))
        .containsAll(JvmTuning.options("", settings));
  }

  @Test
  void asksForHugePagesOnlyIfTheKernelOffersSmallOnesOnRequest() throws IOException {
    assertThat(JvmTuning.options("", settings)).doesNotContain(HUGE_PAGES);

    describeKernel("always madvise [never]", 2);
    assertThat(JvmTuning.options("", settings)).doesNotContain(HUGE_PAGES);

    describeKernel("always [madvise] never", 512);
    assertThat(JvmTuning.options("", settings)).doesNotContain(HUGE_PAGES);

    describeKernel("always [madvise] never", 2);
    assertThat(JvmTuning.options("", settings)).contains(HUGE_PAGES);
  }

  @Test
  void leavesTheChoiceToTheUser() throws IOException {
    describeKernel("always [madvise] never", 2);

    assertThat(
            JvmTuning.options(
                "-XX:InitialRAMPercentage=5 -XX:FreqInlineSize=325 -XX:-UseTransparentHugePages",
                settings))
        .isEmpty();
  }

  private void describeKernel(String mode, int pageMebibytes) throws IOException {
    Files.writeString(settings.resolve("enabled"), mode + "\n");
    Files.writeString(settings.resolve("hpage_pmd_size"), (pageMebibytes << 20) + "\n");
  }

  @Test
  void leavesTheHeapToAFileOfOptions() {
    assertThat(JvmTuning.options("", settings)).contains("-XX:InitialHeapSize=128m");
    assertThat(JvmTuning.options("-ea @options", settings))
        .noneMatch(option -> option.contains("Heap"));
  }
}
