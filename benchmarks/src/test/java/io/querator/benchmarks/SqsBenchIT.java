package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.benchmarks.sqs.SqsBench;
import io.querator.benchmarks.sqs.SqsFlags;
import io.querator.cli.Arguments;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class SqsBenchIT {
  @Test
  void measuresEverySideAndLeavesNothing(@TempDir Path directory) throws Exception {
    TestPrograms.provide();
    List<String> arguments =
        List.of("--rounds=1", "--warm-up=0", "--depth=2000", "--directory=" + directory);

    JsonNode report =
        SqsBench.run(Arguments.parse(new SqsFlags(), arguments), ComparisonIT.JAR, _ -> {}).json();

    System.out.println(report);
    assertThat(report.path("sides"))
        .hasSize(18)
        .allMatch(side -> side.path("messages_per_second").asDouble() > 0);
    assertThat(report.path("ratios")).hasSize(20);
    assertThat(directory).isEmptyDirectory();
  }
}
