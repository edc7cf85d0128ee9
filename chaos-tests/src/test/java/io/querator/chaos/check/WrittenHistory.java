package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A history that a test writes down. Times are in milliseconds; a lease lasts a second.
class WrittenHistory {
  static final long MILLI = 1_000_000;

  final List<Entry> history =
      new ArrayList<>(
          List.of(
              new Entry.Setup(1, 3, "postgres", 0, ""),
              new Entry.Queue("one", 1, 1_000, "", 0),
              new Entry.Queue("dead", 1, 1_000, "", 0),
              new Entry.Queue("many", 2, 1_000, "dead", 3)));

  static Span span(long start, long end) {
    return new Span(start * MILLI, end * MILLI);
  }

  WrittenHistory produce(long start, long end, Result result, String... payloads) {
    return produce(start, end, result, 0, payloads);
  }

  WrittenHistory produce(long start, long end, Result result, long dueAt, String... payloads) {
    history.add(
        new Entry.Produce(
            span(start, end),
            1,
            queue(payloads[0]),
            null,
            List.of(payloads),
            dueAt * MILLI,
            result,
            null));
    return this;
  }

  /// A payload that starts with `m` goes to the queue `many`, and any other to the queue `one`.
  private static String queue(String payload) {
    return payload.startsWith("m") ? "many" : "one";
  }

  WrittenHistory lease(long start, long end, Entry.Leased... items) {
    return lease(queue(items[0].payload()), start, end, items);
  }

  WrittenHistory lease(String queue, long start, long end, Entry.Leased... items) {
    history.add(
        new Entry.Lease(span(start, end), 2, queue, 10, 0, Arrays.asList(items), Result.OK, null));
    return this;
  }

  static Entry.Leased item(String payload, int position, int attempts) {
    return new Entry.Leased(payload, id(position), attempts, 0, null);
  }

  /// A KSUID of 27 digits whose last bytes are the position.
  private static String id(int position) {
    String digits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    return "0".repeat(26) + digits.charAt(position);
  }

  WrittenHistory complete(long start, long end, Result result, String payload, int position) {
    history.add(
        new Entry.Complete(
            span(start, end),
            2,
            queue(payload),
            0,
            List.of(new Entry.Held(payload, id(position))),
            result,
            null));
    return this;
  }

  WrittenHistory retry(
      long start, long end, String payload, int position, long dueAt, boolean dead) {
    history.add(
        new Entry.Retry(
            span(start, end),
            2,
            queue(payload),
            0,
            List.of(new Entry.Held(payload, id(position))),
            dueAt * MILLI,
            dead,
            Result.OK,
            null));
    return this;
  }

  /// @param lost whether the item is not leased any more
  WrittenHistory extend(long start, long end, String payload, int position, boolean lost) {
    history.add(
        new Entry.Extend(
            span(start, end),
            2,
            queue(payload),
            0,
            List.of(new Entry.Held(payload, id(position))),
            1_000,
            lost ? List.of(id(position)) : List.of(),
            Result.OK,
            null));
    return this;
  }

  /// @param lost whether the item is not leased any more
  WrittenHistory release(
      long start, long end, String payload, int position, long dueAt, boolean lost) {
    history.add(
        new Entry.Release(
            span(start, end),
            2,
            queue(payload),
            0,
            List.of(new Entry.Held(payload, id(position))),
            dueAt * MILLI,
            lost ? List.of(id(position)) : List.of(),
            Result.OK,
            null));
    return this;
  }

  /// Completes an item and leases others.
  ///
  /// @param lost whether the item is not leased any more
  WrittenHistory next(
      long start, long end, String payload, int position, boolean lost, Entry.Leased... items) {
    String id = id(position);
    history.add(
        new Entry.Next(
            0,
            List.of(new Entry.Held(payload, id)),
            List.of(),
            lost ? List.of(id) : List.of(),
            new Entry.Lease(
                span(start, end),
                2,
                queue(payload),
                10,
                0,
                Arrays.asList(items),
                Result.OK,
                null)));
    return this;
  }

  WrittenHistory rest(String queue, List<String> waiting) {
    history.add(new Entry.Rest(queue, 0, true, waiting.size(), 0, waiting, List.of()));
    return this;
  }

  final List<Rule> broken() {
    return Checker.check(history).violations().stream().map(Violation::rule).distinct().toList();
  }
}
