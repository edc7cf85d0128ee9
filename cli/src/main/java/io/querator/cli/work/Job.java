package io.querator.cli.work;

import io.querator.client.work.Item;
import java.util.Map;
import java.util.function.Consumer;

/// What is done with each item. Called by many threads at once.
interface Job extends AutoCloseable {
  /// @param printed takes what the job has to say besides its verdict
  /// @throws InterruptedException if the item was taken away; the job has ended then
  Verdict run(Item<byte[]> item, Consumer<String> printed) throws InterruptedException;

  @Override
  void close();

  /// What a job is told of its item besides payload and headers, by names such as `item-id`.
  static Map<String, String> facts(Item<?> item) {
    return Map.of(
        "item-queue",
        item.queue(),
        "item-id",
        item.id(),
        "item-origin",
        item.origin(),
        "item-attempts",
        Integer.toString(item.attempts()),
        "item-kind",
        item.kind(),
        "item-reference",
        item.reference(),
        "item-encoding",
        item.encoding(),
        "item-tenant",
        item.tenant(),
        "item-group",
        item.group());
  }
}
