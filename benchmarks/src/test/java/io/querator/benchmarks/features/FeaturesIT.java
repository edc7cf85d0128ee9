package io.querator.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.Arguments;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The benchmark itself fails unless every item arrives exactly once.
@Tag("long")
final class FeaturesIT {
  private static final Path JAR =
      Path.of("../node/target/querator.jar").toAbsolutePath().normalize();

  @TempDir private Path directory;

  @BeforeAll
  static void providePrograms() {
    TestPrograms.provide();
  }

  @Test
  void measuresEveryFeatureAndLeavesNothing() throws Exception {
    JsonNode features = runs("--payload=10000").path(0).path("features");

    assertThat(features)
        .hasSize(Feature.values().length)
        .allMatch(feature -> feature.path("items").asInt() > 0)
        .allMatch(feature -> feature.path("node_cpu_micros_per_item").asDouble() > 0)
        .allMatch(feature -> feature.path("rows_per_item").asDouble() > 1);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void measuresASecondBuild() throws Exception {
    JsonNode runs = runs("--payload=100", "--features=plain", "--against=" + JAR);

    assertThat(runs.findValuesAsText("build")).containsExactly("this build", JAR.toString());
    assertThat(directory).isEmptyDirectory();
  }

  private JsonNode runs(String... arguments) throws Exception {
    List<String> all =
        Stream.concat(
                Stream.of("--directory=" + directory, "--seconds=1", "--warm-up=0"),
                Stream.of(arguments))
            .toList();
    return Features.run(Arguments.parse(new FeaturesFlags(), all), JAR, _ -> {})
        .json()
        .path("runs");
  }
}
