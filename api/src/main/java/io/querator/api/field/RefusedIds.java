package io.querator.api.field;

import io.querator.api.LostIds;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.codec.Hint;
import io.querator.client.RefusalCode;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand;
import io.querator.queue.Outcome;
import io.querator.queue.Partition;
import io.querator.service.ServedQueue;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.ItemState;
import io.querator.service.routing.PartitionSlot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Parses the ids in a request about leased items, such as a complete or a retry, and explains why
/// ids were rejected.
///
/// @param items looks up the state of the items that are not leased
public record RefusedIds(ItemReader items) {
  /// The key in `details` that lists the rejected ids, in request order and separated by commas.
  public static final String DETAIL = LostIds.DETAIL;

  private static final Hint MALFORMED =
      new Hint("", "an id is that of an item as queue.lease has answered it", "");

  private static final Hint CANCELLED =
      new Hint(
          "", "the items in details.cancelled were cancelled, and will not be delivered again", "");
  private static final Hint LATE =
      new Hint(
          "",
          "an id ends with its lease: the item was completed, retried or released, or its lease ran"
              + " out; extend the lease of a long job, or raise the queue's lease_timeout",
          "");

  /// @param verb the requested action for error messages, such as `completed` or `retried`
  public record Request(ServedQueue queue, PartitionSlot slot, String verb, long deadline) {}

  /// Parses all ids.
  ///
  /// @throws ReplyException if any id is malformed. The error also lists the ids that are not
  ///   leased
  public List<ItemId> parse(Request request, List<String> texts) {
    List<ItemId> ids = new ArrayList<>(texts.size());
    Map<String, String> malformed = new LinkedHashMap<>();
    for (String text : texts) {
      try {
        ids.add(ItemId.parse(text));
      } catch (ItemId.MalformedException e) {
        malformed.putIfAbsent(text, malformed(text, e));
      }
    }
    if (malformed.isEmpty()) {
      return ids;
    }
    Map<String, ReplyException> others = wrong(request, ids);
    List<String> all =
        texts.stream()
            .distinct()
            .filter(text -> malformed.containsKey(text) || others.containsKey(text))
            .toList();
    throw refusal(Refusals.invalid(malformed.values().iterator().next()), all, MALFORMED);
  }

  public static String malformed(String text, ItemId.MalformedException e) {
    return "invalid storage id; '" + text + "': " + e.getMessage();
  }

  /// Returns the error that explains why a partition has rejected the ids in `refused`, which were
  /// not leased.
  public ReplyException explain(Request request, List<ItemId> refused) {
    Map<String, ReplyException> wrong = wrong(request, refused);
    List<String> ids = refused.stream().map(ItemId::toString).distinct().toList();
    // If all of them are leased by now, they were still not leased when the partition checked.
    ReplyException first =
        ids.stream()
            .filter(wrong::containsKey)
            .findFirst()
            .map(wrong::get)
            .orElseGet(() -> notLeased(request, ids.getFirst()));
    List<String> cancelled = cancelled(request, refused);
    return refusal(first, ids, cancelled.isEmpty() ? LATE : CANCELLED).with(detailOf(cancelled));
  }

  /// Returns those of the `lost` ids that were cancelled, as far as the partition remembers.
  public static List<String> cancelled(Request request, List<ItemId> lost) {
    Partition partition = lost.isEmpty() ? null : request.slot().partition(request.deadline());
    if (partition != null
        && partition.usesJobFormat()
        && partition.call(new LeaseCommand.CheckLeases(lost), request.deadline())
            instanceof Outcome.Done<List<LeaseCommand.Extended>>(var leases)) {
      return leases.stream()
          .filter(one -> one.cancelReason() != null)
          .map(one -> one.id().toString())
          .distinct()
          .toList();
    }
    return List.of();
  }

  public static Map<String, String> detailOf(List<String> cancelled) {
    return cancelled.isEmpty() ? Map.of() : Map.of("cancelled", String.join(",", cancelled));
  }

  private static ReplyException refusal(ReplyException first, List<String> ids, Hint hint) {
    return first.with(hint.details()).with(Map.of(DETAIL, String.join(",", ids)));
  }

  /// Returns an error for each id that is not leased. The map is empty if the partition cannot be
  /// asked.
  private Map<String, ReplyException> wrong(Request request, List<ItemId> ids) {
    Outcome<List<ItemState>> outcome =
        items.states(request.queue(), request.slot(), ids, request.deadline());
    Map<String, ReplyException> wrong = new LinkedHashMap<>();
    if (outcome instanceof Outcome.Done<List<ItemState>>(var states)) {
      for (int i = 0; i < ids.size(); i++) {
        String id = ids.get(i).toString();
        switch (states.get(i)) {
          case UNKNOWN -> wrong.put(id, Refusals.noItem(id));
          case NOT_LEASED -> wrong.put(id, notLeased(request, id));
          case LEASED -> {}
        }
      }
    }
    return wrong;
  }

  private static ReplyException notLeased(Request request, String id) {
    return Refusals.invalid(
        RefusalCode.NOT_LEASED,
        "item(s) cannot be " + request.verb() + "; '" + id + "' is not marked as leased");
  }
}
