package io.querator.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cli.Arguments;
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
    Stream<String> common = Stream.of("--rounds=1", "--warm-up=0", "--directory=" + directory);
    return Arguments.parse(flags, Stream.concat(common, Stream.of(arguments)).toList());
  }
}
