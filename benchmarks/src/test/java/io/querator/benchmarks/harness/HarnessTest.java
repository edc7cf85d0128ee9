package io.querator.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.cli.shell.Arguments;
import io.querator.cli.text.UsageException;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

final class HarnessTest {
  @Command(modelTransformer = RangeChecks.class)
  private static final class Flags {
    @Option(names = "--rounds", description = "rounds")
    @Range(min = 1, max = 100)
    int rounds = 3;
  }

  private static int rounds(String... arguments) {
    return Arguments.parse(new Flags(), List.of(arguments)).rounds;
  }

  @Test
  void acceptsTheRangeThatTheHelpShows() {
    assertThat(Arguments.help(new Flags())).contains("--rounds=N", "rounds, 1 to 100; default 3");
    assertThat(List.of(rounds(), rounds("--rounds=1"), rounds("--rounds", "100")))
        .containsExactly(3, 1, 100);
  }

  @Test
  void refusesOtherValues() {
    for (String value : List.of("0", "101", "x")) {
      assertThatThrownBy(() -> rounds("--rounds", value))
          .isInstanceOf(UsageException.class)
          .hasMessage("--rounds must be a number from 1 to 100, not '%s'", value);
    }
    assertThatThrownBy(() -> rounds("--rounds")).hasMessage("--rounds needs a value");
  }
}
