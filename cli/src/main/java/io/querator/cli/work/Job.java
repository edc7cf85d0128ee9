package io.querator.cli.work;

import io.querator.client.work.Item;
import java.util.function.Consumer;

/// What is done with each item. Called by many threads at once.
interface Job extends AutoCloseable {
  /// @param printed takes what the job has to say besides its verdict
  /// @throws InterruptedException if the item was taken away; the job has ended then
  Verdict run(Item<byte[]> item, Consumer<String> printed) throws InterruptedException;

  @Override
  void close();
}
