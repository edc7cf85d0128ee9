package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Rewrites a history as the database remembers it after lagging standbys were promoted, so that
/// all rules apply to it unchanged.
///
/// A successful call that ran wholly while replication was held never reached the standby, and is
/// rewritten as a refused call. For example, an item that was completed then must be delivered
/// again. A successful call that only touches an [Entry.Lag] may or may not have reached the
/// standby, and is rewritten as a call with an unknown outcome. All other calls must have taken
/// effect as they were answered.
final class Rollback {
  /// Stands for a client that uses an id from a lease which the database may have lost. The same id
  /// can be leased to another client meanwhile, and the stale call then acts on that lease.
  static final int STALE_HOLDER = -1;

  private final List<Entry.Lag> lags;
  private final Set<Holding> undoneLeases = new HashSet<>();

  private record Holding(int client, Entry.Held item) {}

  private Rollback(List<Entry.Lag> lags) {
    this.lags = lags;
  }

  /// @param history in the order in which it was recorded
  static List<Entry> apply(List<Entry> history) {
    Rollback rollback = new Rollback(Evidence.all(history, Entry.Lag.class));
    if (rollback.lags.isEmpty()) {
      return history;
    }
    List<Entry> rewritten = new ArrayList<>();
    calls(history).forEach(call -> rewritten.add(rollback.rewrite(call)));
    return rewritten;
  }

  /// Returns the payloads of the items that were rejected, or had their last attempt, during a lag.
  /// A dead letter that a node was sending at the promotion still arrives, although the database
  /// has forgotten the item's death.
  static Set<String> diedDuringALag(List<Entry> recorded, Evidence evidence) {
    List<Entry.Lag> lags = Evidence.all(recorded, Entry.Lag.class);
    Predicate<Span> lagged = call -> lags.stream().anyMatch(lag -> lag.span().overlaps(call));
    List<Entry> calls = calls(recorded);
    Set<String> payloads = new HashSet<>();
    for (Entry.Retry retry : Evidence.all(calls, Entry.Retry.class)) {
      if (retry.dead() && retry.result() != Result.FAILED && lagged.test(retry.span())) {
        retry.items().forEach(item -> payloads.add(item.payload()));
      }
    }
    for (Entry.Lease lease : Evidence.all(calls, Entry.Lease.class)) {
      if (lagged.test(lease.span())) {
        lease.items().stream()
            .filter(item -> item.attempts() == evidence.queue(lease.queue()).maxAttempts())
            .forEach(item -> payloads.add(item.payload()));
      }
    }
    return payloads;
  }

  /// Replaces each `queue.next` with the calls that it combines.
  private static List<Entry> calls(List<Entry> history) {
    return history.stream()
        .flatMap(
            entry -> entry instanceof Entry.Next next ? next.parts().stream() : Stream.of(entry))
        .toList();
  }

  private Entry rewrite(Entry entry) {
    return switch (entry) {
      case Entry.Produce call ->
          new Entry.Produce(
              call.span(),
              call.client(),
              call.queue(),
              call.key(),
              call.payloads(),
              call.dueAt(),
              result(call.queue(), call.span(), call.result()),
              call.answer());
      case Entry.Lease call -> rewrite(call);
      case Entry.Complete call ->
          new Entry.Complete(
              call.span(),
              holder(call.client(), call.items()),
              call.queue(),
              call.partition(),
              call.items(),
              result(call.queue(), call.span(), call.result()),
              call.answer());
      case Entry.Retry call ->
          new Entry.Retry(
              call.span(),
              holder(call.client(), call.items()),
              call.queue(),
              call.partition(),
              call.items(),
              call.dueAt(),
              call.dead(),
              result(call.queue(), call.span(), call.result()),
              call.answer());
      case Entry.Extend call -> rewrite(call);
      case Entry.Release call -> rewrite(call);
      default -> entry;
    };
  }

  private Entry.Lease rewrite(Entry.Lease call) {
    Result result = result(call.queue(), call.span(), call.result());
    if (result == call.result()) {
      return call;
    }
    for (Entry.Leased item : call.items()) {
      undoneLeases.add(new Holding(call.client(), new Entry.Held(item.payload(), item.id())));
    }
    return new Entry.Lease(
        call.span(), call.client(), call.queue(), call.batch(), 0, List.of(), result, null);
  }

  private Entry.Extend rewrite(Entry.Extend call) {
    int holder = holder(call.client(), call.items());
    Result result = result(holder, call.queue(), call.span(), call.result());
    return new Entry.Extend(
        call.span(),
        holder,
        call.queue(),
        call.partition(),
        call.items(),
        call.leaseMillis(),
        result == Result.OK ? call.lost() : List.of(),
        result,
        call.answer());
  }

  private Entry.Release rewrite(Entry.Release call) {
    int holder = holder(call.client(), call.items());
    Result result = result(holder, call.queue(), call.span(), call.result());
    return new Entry.Release(
        call.span(),
        holder,
        call.queue(),
        call.partition(),
        call.items(),
        call.dueAt(),
        result == Result.OK ? call.lost() : List.of(),
        result,
        call.answer());
  }

  private int holder(int client, List<Entry.Held> items) {
    return items.stream().anyMatch(item -> undoneLeases.contains(new Holding(client, item)))
        ? STALE_HOLDER
        : client;
  }

  /// The id of a lost lease can be issued again, so it is unknown which lease a stale holder acted
  /// on.
  private Result result(int holder, String queue, Span call, Result answered) {
    Result result = result(queue, call, answered);
    return holder == STALE_HOLDER && result == Result.OK ? Result.UNKNOWN : result;
  }

  private Result result(String queue, Span call, Result answered) {
    if (lags.stream().noneMatch(lag -> lag.span().overlaps(call))) {
      return answered;
    }
    if (queue.startsWith(Entry.BURST)) {
      return Result.UNKNOWN; // no single order explains the calls before and after a rollback
    }
    if (answered != Result.OK) {
      return answered;
    }
    return lags.stream().anyMatch(lag -> lag.held().contains(call))
        ? Result.FAILED
        : Result.UNKNOWN;
  }
}
