package io.querator.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.QueratorClient;
import io.querator.node.contract.TestServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks every cell of `tests/life-cycle.json` on a node and on the Java fake.
@Tag("slow")
class LifeCycleTest {
  @AutoClose
  private static final TestServer SERVER = TestServer.onStorages(List.of("--storage=memory"));

  @ParameterizedTest
  @MethodSource("io.querator.node.lifecycle.Cell#operations")
  void aNodeFollowsTheTable(String operation) {
    try (QueratorClient client = SERVER.client()) {
      assertThat(
              differences(
                  operation, cell -> NodeTrial.outcome(cell, client, SERVER.uri()), Cell::expected))
          .isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("io.querator.node.lifecycle.Cell#operations")
  void theFakeFollowsTheTable(String operation) {
    Function<Cell, String> expected =
        cell -> cell.definition().path("in_fakes").asText(cell.expected());

    assertThat(differences(operation, FakeTrial::outcome, expected)).isEmpty();
  }

  /// The trials run at the same time, because some of them wait for seconds.
  private static List<String> differences(
      String operation, Function<Cell, String> trial, Function<Cell, String> expected) {
    List<CompletableFuture<String>> trials =
        Cell.of(operation).stream()
            .map(cell ->
                CompletableFuture.supplyAsync(
                    () -> difference(cell, trial.apply(cell), expected.apply(cell)),
                    Thread::startVirtualThread))
            .toList();
    return trials.stream().map(CompletableFuture::join).filter(text -> !text.isEmpty()).toList();
  }

  private static String difference(Cell cell, String observed, String expected) {
    return observed.equals(expected)
        ? ""
        : "%n%s is '%s', but the table has '%s'".formatted(cell, observed, expected);
  }
}
