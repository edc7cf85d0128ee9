package io.querator.client.work;

import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.steps.JobStore;
import io.querator.client.internal.steps.Scope;
import io.querator.client.internal.testing.FakeJobs;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartCounts;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueSplitRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Gives the packages below `io.querator.client.internal` the package-private members of this one,
/// so that the classes which applications use need no public methods for them. This class is not
/// part of the API.
public final class Internals {
  private Internals() {}

  public static Item<byte[]> item(
      String queue, int partition, QueueLeaseItem leased, JobStore store) {
    return Item.of(queue, partition, leased, store);
  }

  public static Attempt attemptOf(Item<?> item) {
    return item.attempt();
  }

  public static <T> Item<T> withPayload(Item<?> item, T payload) {
    return item.with(payload);
  }

  public static Item<byte[]> again(Item<?> item, byte[] sent) {
    return item.again(sent);
  }

  public static <T> Item<T> inRound(Item<T> item, Scope round) {
    return item.in(round);
  }

  public static NewItem newItem(QueueProduceItem message) {
    return NewItem.of(message);
  }

  public static NewItem taskItem(byte[] payload, boolean ofDefaultMapper) {
    return NewItem.ofTask(payload, ofDefaultMapper);
  }

  public static boolean usesDefaultMapper(NewItem item) {
    return item.ofDefaultMapper;
  }

  public static boolean hasIdempotencyKey(NewItem item) {
    return item.hasIdempotencyKey();
  }

  public static String keyOf(List<NewItem> items) {
    return NewItem.keyOf(items);
  }

  public static Ending endingOf(Verdict verdict) {
    return verdict.ending();
  }

  public static Reject storedReject(String reason, @Nullable StepFailure failure) {
    return Reject.stored(reason, failure);
  }

  public static Optional<StepFailure> failure(Reject reject, TaskRules rules) {
    return reject.failure(rules);
  }

  public static @Nullable Throwable loggedError(Reject reject) {
    return reject.loggedError();
  }

  public static void onRead(Reject reject, Runnable listener) {
    reject.onRead(listener);
  }

  public static Parts parts(
      TaskRules rules, QueuePartCounts counts, IntFunction<List<QueuePart>> pages) {
    return new Parts(rules, counts, pages);
  }

  public static TaskRules rulesOf(Parts parts) {
    return parts.rules;
  }

  public static QueueSplitRequest.Builder request(SplitOptions options) {
    return options.request();
  }

  public static boolean isLast(Loop.Next<?, ?> next) {
    return next.finished;
  }

  public static @Nullable Object valueOf(Loop.Next<?, ?> next) {
    return next.value;
  }

  public static FakeQueue fakeQueue(FakeJobs jobs, String name) {
    return new FakeQueue(jobs, name);
  }
}
