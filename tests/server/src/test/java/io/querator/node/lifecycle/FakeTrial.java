package io.querator.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.work.Codec;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A trial on a [FakeNode], which runs a handler.
final class FakeTrial extends Trial {
  private static final Duration HOUR = Duration.ofHours(1);

  private final FakeNode node;

  private FakeTrial(Cell cell, FakeNode node) {
    super(cell, node.client(), "jobs");
    this.node = node;
  }

  static String outcome(Cell cell) {
    try (FakeNode node = new FakeNode()) {
      return new FakeTrial(cell, node).run();
    }
  }

  @Override
  void attempt() {
    Worker worker =
        Worker.builder(node.client(), queue).handle(Codec.bytes(), this::handle).build();
    assertThat(node.runFor(Duration.ZERO, worker)).as("%s", cell).isNotEmpty();
  }

  private void handle(Item<byte[]> item) throws Exception {
    if (history.remove("step")) {
      item.save("step", 1);
    }
    // The operation may have added a job, which has no history.
    switch (history.isEmpty() ? "complete" : history.remove()) {
      case "hold" -> play();
      case "complete" -> {}
      case "fail" -> throw new RetryLater(HOUR);
      case "reject_step" ->
          item.onceUnchecked(
              "pay",
              String.class,
              () -> {
                throw new Reject("rejected");
              });
      case "reject" -> throw new Reject("rejected");
      case "split" -> item.split(List.of(NewItem.text("").queue("parts")));
      case "wait" -> item.waitForAny(List.of("ok", "go"));
      case "sleep" -> item.pause("pause", HOUR);
      default -> throw new IllegalArgumentException("unknown word in the history of " + cell);
    }
  }

  @Override
  void passTime() {
    node.runFor(Duration.ofMinutes(1));
  }

  @Override
  JsonNode export() {
    assertThatThrownBy(
            () -> call(cell.definition().path("call").asText(), cell.definition().path("request")))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageContaining("use a LocalNode");
    return parse("{'unsupported':true}");
  }

  @Override
  <T> T settled(Supplier<T> read, Predicate<T> wanted) {
    return read.get();
  }
}
