package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.context.Context;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueSplitRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a handler has set on its [Item]: a result and follow-ups, or a split, and its progress.
/// Thread-safe.
final class Outputs {
  private final List<QueueProduceItem> items = new ArrayList<>();
  private final Set<String> targets = new HashSet<>();
  private String result = "";
  private QueueSplitRequest.@Nullable Builder split;
  private int bytes;
  private String progress = "";
  private boolean progressChanged;
  private Runnable onProgress = () -> {};

  synchronized void result(String text) {
    checkNoSplit();
    result = storable("result", text, Limits.RESULT_BYTES_MAX);
  }

  synchronized void then(List<NewItem> followUps) {
    checkNoSplit();
    add(followUps);
  }

  /// @param timeout null for the queue's expire timeout
  synchronized void split(List<NewItem> parts, String memo, @Nullable Duration timeout) {
    if (!isEmpty()) {
      throw new IllegalStateException(
          "an item can split only once in an attempt, and not with a result or follow-ups");
    }
    QueueSplitRequest.Builder request =
        QueueSplitRequest.newBuilder().setMemo(storable("memo", memo, Limits.MEMO_BYTES_MAX));
    if (timeout != null) {
      request.setTimeout(
          GoDuration.format(
              Ranges.check("timeout", timeout, Duration.ofSeconds(1), Limits.DELAY_MAX)));
    }
    add(parts);
    split = request;
  }

  private void checkNoSplit() {
    if (split != null) {
      throw new IllegalStateException(
          "an item that splits has no result or follow-ups until a later step");
    }
  }

  private void add(List<NewItem> more) {
    Ranges.check("the number of items", items.size() + more.size(), 0, Limits.FOLLOW_UPS_MAX);
    if (more.stream().anyMatch(NewItem::hasIdempotencyKey)) {
      throw new IllegalArgumentException(
          "follow-ups and parts need no idempotency key, because they are added exactly once");
    }
    for (NewItem item : more) {
      QueueProduceItem message = TraceHeaders.add(item.message(), Context.current());
      items.add(message);
      targets.add(message.getQueueName());
      bytes += message.getSerializedSize();
    }
  }

  private static String storable(String name, String text, int bytesMax) {
    return checked(name, NewItem.encodable(name, text), bytesMax);
  }

  private static String checked(String name, String text, int bytesMax) {
    if (Text.containsNul(text) || Text.utf8Bytes(text) > bytesMax) {
      throw new IllegalArgumentException(
          name
              + " can have at most "
              + bytesMax
              + " bytes, and no NUL character; store large or binary data elsewhere, and pass its address");
    }
    return text;
  }

  /// Whether the item can be completed by its id alone.
  synchronized boolean isEmpty() {
    return result.isEmpty() && items.isEmpty() && split == null;
  }

  synchronized boolean isSplit() {
    return split != null;
  }

  synchronized int items() {
    return items.size();
  }

  /// Returns the follow-ups or parts.
  synchronized List<QueueProduceItem> added() {
    return List.copyOf(items);
  }

  /// Returns the queues that get follow-ups or parts.
  synchronized Set<String> targets() {
    return Set.copyOf(targets);
  }

  /// Returns about how much of a request these outputs take.
  synchronized int bytes() {
    return bytes + 3 * result.length();
  }

  synchronized QueueDone done(String id) {
    return QueueDone.newBuilder().setId(id).setResult(result).addAllThen(items).build();
  }

  synchronized QueueSplitRequest.Builder splitRequest(String id) {
    return requireNonNull(split).clone().setId(id).addAllParts(items);
  }

  /// @param action runs when the progress changes for the first time since [#takeProgress]
  synchronized void onProgress(Runnable action) {
    onProgress = action;
  }

  synchronized void progress(String text) {
    boolean wasChanged = progressChanged;
    progressChanged |= !checked("progress", text, Limits.PROGRESS_BYTES_MAX).equals(progress);
    progress = text;
    if (progressChanged && !wasChanged) {
      onProgress.run();
    }
  }

  synchronized String progress() {
    return progress;
  }

  synchronized boolean hasNewProgress() {
    return progressChanged;
  }

  /// Returns the progress, and marks it as sent.
  synchronized String takeProgress() {
    progressChanged = false;
    return progress;
  }
}
