package io.querator.api.work;

import io.querator.api.CallAccess;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.Texts;
import io.querator.api.field.AliasFields;
import io.querator.api.field.RefusedIds;
import io.querator.api.push.PushRoutes;
import io.querator.api.quota.Admissions;
import io.querator.client.Limits;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueDone;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueSplitRequest;
import io.querator.queue.AddCommand;
import io.querator.queue.Completion;
import io.querator.queue.FollowUp;
import io.querator.queue.ItemId;
import io.querator.queue.model.TransferTarget;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.ServedQueue;
import io.querator.storage.catalog.PushTarget;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks and converts the items that a complete or a split sends to queues.
record FollowUps(QueueLookup queues, AdmissionRules admission, InstantSource clock) {
  /// So many consecutive items without a tenant or group go to the same partition.
  private static final int RUN_ITEMS = 100;

  static List<String> ids(List<String> plain, List<QueueDone> done) {
    return done.isEmpty()
        ? plain
        : Stream.concat(plain.stream(), done.stream().map(QueueDone::getId)).toList();
  }

  /// Checks the permissions and quotas for the follow-ups of a complete. The node that has received
  /// the call does this, because an owner does not know the caller.
  void authorizeDone(String queue, List<QueueDone> done, RequestContext context) {
    if (done.isEmpty() || !context.access().isCheckedHere()) {
      return;
    }
    ServedQueue from = queues.find(queue, context.access());
    checkCount("then", done.stream().mapToInt(QueueDone::getThenCount).sum());
    Targets targets = new Targets("then", from, context.access());
    forEach(done, (one, _) -> one.getThenList().forEach(targets::of));
    // Each item offsets only its own follow-ups, because any of the others may have lost its lease.
    done.stream()
        .filter(one -> one.getThenCount() > 0)
        .forEach(one -> targets.admit(one.getThenList(), 1));
  }

  /// Like [#authorizeDone], for the parts of a split.
  void authorizeParts(QueueSplitRequest request, RequestContext context) {
    if (context.access().isCheckedHere()) {
      ServedQueue from = queues.find(request.getQueueName(), context.access());
      checkCount("parts", context.listed());
      Targets targets = new Targets("parts", from, context.access());
      targets.admit(request.getPartsList(), 0);
    }
  }

  private static void checkCount(String field, int count) {
    if (count > Limits.FOLLOW_UPS_MAX) {
      throw Refusals.invalid(field + " is invalid; max_items is 10000 but received " + count);
    }
  }

  /// @param ids the parsed result of [#ids]
  Map<ItemId, Completion> completions(
      ServedQueue from, List<QueueDone> done, List<ItemId> ids, RequestContext context) {
    if (done.isEmpty()) {
      return Map.of();
    }
    Targets targets = new Targets("then", from, context.access());
    Map<ItemId, Completion> completions = new HashMap<>();
    forEach(
        done,
        (one, index) -> {
          Texts.checkSize("result", one.getResult(), Limits.RESULT_BYTES_MAX);
          Completion completion =
              new Completion(one.getResult(), targets.convertAll(one.getThenList()));
          if (completions.put(ids.get(ids.size() - done.size() + index), completion) != null) {
            throw Refusals.invalid("done is invalid; '" + one.getId() + "' is listed twice");
          }
        });
    return completions;
  }

  List<FollowUp> parts(ServedQueue from, List<QueueProduceItem> parts, RequestContext context) {
    Targets targets = new Targets("parts", from, context.access());
    List<FollowUp> converted = targets.convertAll(parts);
    if (converted.stream().anyMatch(part -> part.item().unique() != null)) {
      throw Refusals.invalid("parts is invalid; a part cannot be unique");
    }
    return converted;
  }

  /// Checks all elements, and throws the first error with the ids of all invalid elements.
  private static void forEach(List<QueueDone> done, BiConsumer<QueueDone, Integer> check) {
    ReplyException first = null;
    List<String> invalid = new ArrayList<>();
    for (int i = 0; i < done.size(); i++) {
      try {
        check.accept(done.get(i), i);
      } catch (ReplyException e) {
        if (e.code() == ReplyCode.RETRY_REQUEST) {
          throw e;
        }
        first = first == null ? e : first;
        invalid.add(done.get(i).getId());
      }
    }
    if (first != null) {
      Map<String, String> details = new LinkedHashMap<>(first.details());
      details.put(RefusedIds.DETAIL, String.join(",", invalid));
      throw new ReplyException(first.code(), first.text(), details);
    }
  }

  /// A queue that gets items, and how many it gets.
  private static final class Target {
    private final ServedQueue queue;

    /// Null unless the queue has push delivery.
    private final @Nullable PushRoutes routes;

    private int items;
    private int partition;

    private Target(ServedQueue queue) {
      this.queue = queue;
      PushTarget push = queue.record().definition().push();
      routes = push == null ? null : new PushRoutes(push);
    }
  }

  /// The queues that one call sends items to.
  private final class Targets {
    private final String field;
    private final ServedQueue from;
    private final CallAccess access;
    private final ItemHeaders headers = new ItemHeaders("");
    private final Map<String, Target> byName = new HashMap<>();

    /// Each missing queue is looked up in the catalogue, so one call looks for only one of them.
    private boolean hasMissed;

    private Targets(String field, ServedQueue from, CallAccess access) {
      this.field = field;
      this.from = from;
      this.access = access;
    }

    /// Returns an item's queue, after checking that the caller may produce to it.
    private Target of(QueueProduceItem item) {
      String name = item.getQueueName().isEmpty() ? from.name() : item.getQueueName();
      return byName.computeIfAbsent(name, this::find);
    }

    private Target find(String name) {
      boolean missedBefore = hasMissed;
      hasMissed = true;
      ServedQueue queue = queues.target(field, name, access, !missedBefore);
      hasMissed = missedBefore;
      return new Target(queue);
    }

    /// @param completed how many items end when `items` are added
    private void admit(List<QueueProduceItem> items, int completed) {
      Map<String, Integer> added = new HashMap<>(Map.of(from.record().namespace(), -completed));
      items.forEach(item -> added.merge(of(item).queue.record().namespace(), 1, Integer::sum));
      for (ServedQueue queue : items.stream().map(item -> of(item).queue).distinct().toList()) {
        int count = Math.max(0, added.getOrDefault(queue.record().namespace(), 0));
        Admissions.check(admission.decide(queue, Source.FOLLOW_UP, count));
      }
    }

    private List<FollowUp> convertAll(List<QueueProduceItem> items) {
      return items.isEmpty() ? List.of() : items.stream().map(this::convert).toList();
    }

    private FollowUp convert(QueueProduceItem item) {
      Target target = of(item);
      if (target.items++ % RUN_ITEMS == 0) {
        target.partition = target.queue.partitionForFollowUps();
      }
      AddCommand.NewItem converted =
          ProduceHandler.newItem(item.toBuilder().clearQueueName().build(), headers, clock);
      AliasFields.check(item.getAlias(), target.queue);
      if (target.routes != null) {
        var _ = target.routes.destination(item.getTenant(), item.getHeadersMap());
      }
      return new FollowUp(
          new TransferTarget(target.queue.name(), target.partition),
          target.queue.anchor(),
          converted);
    }
  }
}
