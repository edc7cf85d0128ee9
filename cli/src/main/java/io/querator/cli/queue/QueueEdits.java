package io.querator.cli.queue;

import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.QueuesPutResponse;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Changes a queue on the basis of its current settings, without undoing a concurrent change.
///
/// Each write names the `updated_at` that was read. If the queue has changed since, the node
/// refuses the write, and the edit starts again.
public record QueueEdits(QueratorClient client) {
  /// The node that answers the next read may not have heard of the other change yet.
  private static final Duration PAUSE = Duration.ofMillis(20);

  /// The settings of a queue before and after an edit.
  public record Edit(QueueInfo before, QueueInfo after) {}

  /// @param change computes the new settings from the current ones, and may be called several times
  public Edit update(String name, UnaryOperator<QueueInfo> change) {
    return update(name, change, client::updateQueue);
  }

  /// @param write makes the call `queues.update`
  public Edit update(String name, UnaryOperator<QueueInfo> change, Consumer<QueueInfo> write) {
    return repeated(() -> {
      QueueInfo before = QueueList.info(client, name);
      QueueInfo after = change.apply(before);
      write.accept(after.toBuilder().setIfUpdatedAt(before.getUpdatedAt()).build());
      return new Edit(before, after);
    });
  }

  /// Puts a queue with some flow settings. A request replaces the whole flow, so it must repeat the
  /// other flow settings.
  ///
  /// @param options adds the settings to a request that has the stored flow
  QueuesPutResponse putIntoFlow(
      QueuesPutRequest queue, UnaryOperator<QueuesPutRequest.Builder> options) {
    return repeated(() -> {
      QueueInfo before;
      try {
        before = QueueList.info(client, queue.getQueueName());
      } catch (QueratorException e) {
        rethrowUnless(RefusalCode.NO_QUEUE, e);
        try {
          return client.putQueue(options.apply(queue.toBuilder()).setCreateOnly(true).build());
        } catch (QueratorException exists) {
          rethrowUnless(RefusalCode.QUEUE_EXISTS, exists);
          before = QueueList.info(client, queue.getQueueName());
        }
      }
      QueuesPutRequest.Builder put = options.apply(queue.toBuilder().setFlow(before.getFlow()));
      return client.putQueue(put.setIfUpdatedAt(before.getUpdatedAt()).build());
    });
  }

  private <R> R repeated(Supplier<R> edit) {
    long deadline = System.nanoTime() + client.settings().callTimeout().toNanos();
    while (true) {
      try {
        return edit.get();
      } catch (QueratorException e) {
        if (!e.is(RefusalCode.CHANGED) || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
      // The pause lets the concurrent change finish before the next attempt.
      Sleep.forDuration(PAUSE);
    }
  }

  private static void rethrowUnless(RefusalCode expected, QueratorException e) {
    if (!e.is(expected)) {
      throw e;
    }
  }
}
