package io.querator.benchmarks.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.cli.bench.Encoding;
import io.querator.cli.bench.Options;
import io.querator.cli.shell.Arguments;
import io.querator.cli.text.UsageException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GuardFlagsTest {
  @Test
  void hasItsOwnDefaults() {
    GuardFlags flags = parse();

    assertThat(flags.other()).isNull();
    assertThat(flags.together()).isFalse();
    assertThat(flags.options().batches()).containsExactly(1, 100);
    assertThat(flags.options().shape().encoding()).isEqualTo(Encoding.PROTOBUF);
    assertThat(flags.options().timing())
        .isEqualTo(new Options.Timing(Duration.ofSeconds(20), Duration.ofSeconds(4), 10, false));
  }

  @Test
  void takesACommitAndTheLoadOptionsOfBench() {
    GuardFlags flags = parse("v1", "--together", "--node-jvm", "-Xmx1g -ea", "--partitions=3");

    assertThat(flags.other()).isEqualTo("v1");
    assertThat(flags.together()).isTrue();
    assertThat(flags.options().target().nodeJvm()).containsExactly("-Xmx1g", "-ea");
    assertThat(flags.options().shape().partitions()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--url", "--storage", "--alternate", "--json", "--svg"})
  void rejectsOptionsThatOnlyBenchHas(String option) {
    assertThatThrownBy(() -> parse(option + "=x"))
        .isInstanceOf(UsageException.class)
        .hasMessage("there is no option '" + option + "'");
  }

  private static GuardFlags parse(String... arguments) {
    return Arguments.parse(new GuardFlags(), List.of(arguments));
  }
}
