package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cli.shell.Arguments;
import io.querator.storage.embedded.TestPrograms;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/// Gives a benchmark a temporary directory, and checks that the benchmark leaves it empty.
abstract class BenchFixture {
  @TempDir private Path directory;

  @BeforeAll
  static void provideDatabase() {
    TestPrograms.provide();
  }

  @AfterEach
  void leavesNothing() {
    assertThat(directory).isEmptyDirectory();
  }

  /// Sets `flags` to `arguments`, with one round and no warm-up.
  final <T> T oneRound(T flags, String... arguments) {
    return parse(
        flags,
        Stream.concat(Stream.of("--rounds=1", "--warm-up=0"), Stream.of(arguments))
            .toArray(String[]::new));
  }

  /// Sets `flags` to `arguments` and the temporary directory.
  final <T> T parse(T flags, String... arguments) {
    return Arguments.parse(
        flags, Stream.concat(Stream.of("--directory=" + directory), Stream.of(arguments)).toList());
  }
}
