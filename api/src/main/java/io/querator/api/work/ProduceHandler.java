package io.querator.api.work;

import com.google.protobuf.Timestamp;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.AliasFields;
import io.querator.api.field.Deadlines;
import io.querator.api.field.Durations;
import io.querator.api.field.ItemFlows;
import io.querator.api.field.RequestTimeout;
import io.querator.api.field.Timestamps;
import io.querator.api.push.PushRoutes;
import io.querator.api.quota.Admissions;
import io.querator.api.quota.Quotas;
import io.querator.api.route.PartitionCall;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.AddCommand.Produce;
import io.querator.queue.AddCommand.RequestKey;
import io.querator.queue.Command;
import io.querator.queue.Outcome;
import io.querator.queue.Produced;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.ServedQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.routing.Placed;
import io.querator.storage.Micros;
import io.querator.storage.item.ItemContent;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Handles `queue.produce`.
public final class ProduceHandler implements CallHandler<QueueProduceRequest, Reply> {
  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final Quotas quotas;
  private final AdmissionRules admission;
  private final PartitionCall<QueueProduceRequest, Reply> partition;

  ProduceHandler(
      QueueLookup queues,
      Deadlines deadlines,
      Routes routes,
      Quotas quotas,
      AdmissionRules admission) {
    this.queues = queues;
    this.deadlines = deadlines;
    this.quotas = quotas;
    this.admission = admission;
    partition =
        routes.onPartitions(Call.QUEUE_PRODUCE, QueueProduceRequest::getQueueName, this::produceIn);
  }

  /// The part that the owner of the chosen partition executes.
  CallHandler<QueueProduceRequest, Reply> part() {
    return partition;
  }

  @Override
  public Reply handle(QueueProduceRequest request, RequestContext context) {
    ServedQueue queue = queues.find(request.getQueueName(), context.access());
    Duration timeout = timeout(request);
    Produce command = command(queue, request, context);
    quotas.checkCall(queue.record().namespace());
    Admissions.check(admission.decide(queue, Source.PRODUCE, command.items()));
    return reply(queue, produceAnywhere(queue, command, request, context, timeout));
  }

  private Reply produceIn(
      ServedQueue queue, PartitionSlot slot, QueueProduceRequest request, RequestContext context) {
    Duration timeout = timeout(request);
    Produce command = command(queue, request, context);
    return reply(queue, queue.produceIn(slot, command, deadlines.of(context, timeout)));
  }

  private Placed<Produced> produceAnywhere(
      ServedQueue queue,
      Produce command,
      QueueProduceRequest request,
      RequestContext context,
      Duration timeout) {
    AtomicReference<@Nullable ReplyException> ownersRefusal = new AtomicReference<>();
    Placed<Produced> placed =
        queue.produce(
            command,
            (owner, slot) -> {
              try {
                return new Outcome.Done<>(
                    ProducedItems.of(
                        partition.forward(
                            owner, slot, request, context, timeout, context.itemTrace())));
              } catch (ReplyException e) {
                Outcome<Produced> outcome = Refusals.outcome(e);
                if (outcome instanceof Outcome.Refused<Produced>) {
                  ownersRefusal.set(e);
                }
                return outcome;
              }
            },
            deadlines.of(context, timeout));
    // The client gets the owner's own error, unless an earlier attempt may have added the items.
    ReplyException refusal = ownersRefusal.get();
    if (refusal != null && placed.outcome() instanceof Outcome.Refused<Produced>) {
      throw refusal;
    }
    return placed;
  }

  private Produce command(ServedQueue queue, QueueProduceRequest request, RequestContext context) {
    int count = context.listed();
    if (count == 0) {
      throw Refusals.invalid("items cannot be empty; at least one item is required");
    }
    if (count > Limits.PRODUCE_ITEMS_MAX) {
      throw Refusals.invalid(
          "items is invalid; max_produce_batch_size is 1000 but received " + count);
    }
    List<NewItem> items = items(request, new ItemHeaders(context.itemTrace()));
    request.getItemsList().forEach(item -> AliasFields.check(item.getAlias(), queue));
    PushRoutes.check(queue.record().definition(), request.getItemsList());
    // The owner checks the queue again, but only the receiving node counts the items.
    Admissions.check(admission.decide(queue, Source.PRODUCE, 0));
    RequestKey key = IdempotencyKey.of(request, context.idempotencyKey());
    return new Produce(items, Timestamps.microsUp(context.arrival()), key, true);
  }

  private static Reply reply(ServedQueue queue, Placed<Produced> placed) {
    if (placed.outcome() instanceof Outcome.NotExecuted<Produced>(var reason)
        && reason == Outcome.Reason.PAUSED) {
      throw Refusals.paused(queue.record().definition().pause().note());
    }
    Produced produced = Refusals.value(placed.partition(), placed.outcome());
    if (produced.result() == Produced.Result.KEY_REUSED) {
      throw IdempotencyKey.reused();
    }
    return ProducedItems.message(placed.partition(), produced);
  }

  private static Duration timeout(QueueProduceRequest request) {
    String text = request.getRequestTimeout();
    if (text.isEmpty()) {
      return Limits.PRODUCE_TIMEOUT_DEFAULT;
    }
    Duration timeout = RequestTimeout.parse(text);
    RequestTimeout.checkBelowMax(timeout);
    RequestTimeout.checkAboveMin(timeout);
    return timeout;
  }

  private List<NewItem> items(QueueProduceRequest request, ItemHeaders headers) {
    List<NewItem> items = new ArrayList<>(request.getItemsCount());
    for (QueueProduceItem item : request.getItemsList()) {
      items.add(newItem(item, headers, deadlines.calendar()));
    }
    return items;
  }

  /// Validates and converts one item.
  ///
  /// @param clock gives the time from which the item's `delay` counts
  /// @throws ReplyException if the item is invalid
  public static NewItem newItem(QueueProduceItem item, ItemHeaders headers, InstantSource clock) {
    Texts.checkItem(item.getKind(), item.getReference(), item.getEncoding());
    long enqueueAt =
        enqueueAt(
            item.getDelay(),
            Timestamps.isSet(item.hasEnqueueAt(), item.getEnqueueAt()) ? item.getEnqueueAt() : null,
            clock);
    return new NewItem(content(item, headers), enqueueAt, ItemFlows.unique(item));
  }

  private static ItemContent content(QueueProduceItem item, ItemHeaders headers) {
    String kind = item.getKind();
    String reference = item.getReference();
    String encoding = item.getEncoding();
    byte[] extra = headers.extra(item);
    return extra == null
        ? new ItemContent(kind, reference, encoding, payload(item))
        : new ItemContent(kind, reference, encoding, payload(item), extra);
  }

  /// Returns the time that the fields `delay` and `enqueue_at` give, or [Command#AT_ONCE].
  public static long enqueueAt(String delay, @Nullable Timestamp time, InstantSource clock) {
    if (delay.isEmpty()) {
      return time == null ? Command.AT_ONCE : Timestamps.micros("enqueue_at", time);
    }
    if (time != null) {
      throw Refusals.invalid("delay is invalid; give either 'delay' or 'enqueue_at'");
    }
    return Micros.of(clock.instant().plus(Durations.delay("delay", delay)));
  }

  /// Returns the item's payload, which is in `bytes` or in `utf8`.
  ///
  /// @throws io.querator.api.ReplyException if these fields have two different payloads
  public static byte[] payload(QueueProduceItem item) {
    if (item.getBytes().isEmpty()) {
      return item.getUtf8().getBytes(StandardCharsets.UTF_8);
    }
    if (!item.getUtf8().isEmpty() && !item.getUtf8Bytes().equals(item.getBytes())) {
      throw Refusals.invalid("item is invalid; give the payload in either 'bytes' or 'utf8'");
    }
    return item.getBytes().toByteArray();
  }
}
