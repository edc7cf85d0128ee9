package io.querator.chaos.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Seeds;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One wave of the overload scenario on a single node. Repeat a run with `-Dseed=N`.
class OverloadIT {
  private static final Path JAR =
      Path.of(System.getProperty("querator.jar", "../node/target/querator.jar"));

  @Test
  @Tag("faults")
  void staysUpLosesNothingAndServesSmallJobs() throws Exception {
    TestPrograms.provide();
    var settings =
        new OverloadRun.Settings(
            JAR, 1, 100, Duration.ofSeconds(20), Seeds.one(), Path.of("target/overload"));

    OverloadReport report = OverloadRun.of(settings, System.out::println);

    System.out.println(report.text());
    assertThat(report.violations()).as("the violations with seed %d", report.seed()).isEmpty();
    assertThat(report.bytes())
        .as("the accepted bytes, of which 126 MB precede the wave")
        .isGreaterThan(150_000_000);
  }
}
