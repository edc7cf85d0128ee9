package io.querator.client.internal.base;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.context.Context;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueSplitRequest;
import io.querator.client.work.Internals;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a handler has set on its [Item]: a result and follow-ups, or a split, and its progress.
/// Thread-safe.
public final class Outputs {
  private final List<QueueProduceItem> items = new ArrayList<>();
  private final Set<String> targets = new HashSet<>();
  private String result = "";
  private QueueSplitRequest.@Nullable Builder split;
  private int bytes;
  private String progress = "";
  private boolean progressChanged;
  private Runnable onProgress = () -> {};

  public synchronized void result(String text) {
    checkNoSplit();
    result = storable("result", text, Limits.RESULT_BYTES_MAX);
  }

  public synchronized void then(List<NewItem> followUps) {
    checkNoSplit();
    add(followUps);
  }

  /// @param request has the options of the split
  public synchronized void split(List<NewItem> parts, QueueSplitRequest.Builder request) {
    if (!isEmpty()) {
      throw new IllegalStateException(
          "an item can split only once in an attempt, and not with a result or follow-ups");
    }
    add(parts);
    split = request;
  }

  /// Takes the split of `other`, and discards what the handler has set. It sets that again when it
  /// runs after the wait.
  public synchronized void replaceWith(Outputs other) {
    result = "";
    items.clear();
    items.addAll(other.items);
    targets.clear();
    targets.addAll(other.targets);
    bytes = other.bytes;
    split = other.split;
  }

  public synchronized void checkNoSplit() {
    if (split != null) {
      throw new IllegalStateException(
          "an item that splits has no result or follow-ups until a later step");
    }
  }

  private void add(List<NewItem> more) {
    Ranges.check("the number of items", items.size() + more.size(), 0, Limits.FOLLOW_UPS_MAX);
    if (more.stream().anyMatch(Internals::hasIdempotencyKey)) {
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

  public static String storable(String name, String text, int bytesMax) {
    return checked(name, encodable(name, text), bytesMax);
  }

  /// UTF-8 has no form for half of a surrogate pair, and Java would silently write `?` instead.
  public static String encodable(String name, String text) {
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw new IllegalArgumentException(
          name + " contains half of a surrogate pair, as after a substring() inside an emoji");
    }
    return text;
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
  public synchronized boolean isEmpty() {
    return result.isEmpty() && items.isEmpty() && split == null;
  }

  public synchronized boolean hasResult() {
    return !result.isEmpty();
  }

  public synchronized boolean isSplit() {
    return split != null;
  }

  public synchronized boolean isGather() {
    return split != null && !split.getGather().isEmpty();
  }

  public synchronized int items() {
    return items.size();
  }

  /// Returns the follow-ups or parts.
  public synchronized List<QueueProduceItem> added() {
    return List.copyOf(items);
  }

  /// Returns the queues that get follow-ups or parts.
  public synchronized Set<String> targets() {
    return Set.copyOf(targets);
  }

  /// Returns about how much of a request these outputs take.
  public synchronized int bytes() {
    return bytes + 3 * result.length();
  }

  public synchronized QueueDone done(String id) {
    return QueueDone.newBuilder().setId(id).setResult(result).addAllThen(items).build();
  }

  public synchronized QueueSplitRequest.Builder splitRequest(String id) {
    return requireNonNull(split).clone().setId(id).addAllParts(items);
  }

  /// @param action runs when the progress changes for the first time since [#takeProgress]
  public synchronized void onProgress(Runnable action) {
    onProgress = action;
  }

  public synchronized void progress(String text) {
    boolean wasChanged = progressChanged;
    progressChanged |= !checked("progress", text, Limits.PROGRESS_BYTES_MAX).equals(progress);
    progress = text;
    if (progressChanged && !wasChanged) {
      onProgress.run();
    }
  }

  public synchronized String progress() {
    return progress;
  }

  public synchronized boolean hasNewProgress() {
    return progressChanged;
  }

  /// Returns the progress, and marks it as sent.
  public synchronized String takeProgress() {
    progressChanged = false;
    return progress;
  }
}
