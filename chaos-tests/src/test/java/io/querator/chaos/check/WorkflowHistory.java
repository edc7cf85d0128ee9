package io.querator.chaos.check;

import io.querator.chaos.history.Attempt;
import io.querator.chaos.history.Attempt.Action;
import io.querator.chaos.history.Attempt.Decision;
import io.querator.chaos.history.Attempt.Delivery;
import io.querator.chaos.history.Attempt.Join;
import io.querator.chaos.history.Attempt.Sent;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import io.querator.chaos.history.WaitAnswer;
import io.querator.chaos.history.WorkflowStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Writes a history of workflows. Each call takes a second, and begins after the previous one.
final class WorkflowHistory {
  static final String QUEUE = "first";
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final List<Entry> entries = new ArrayList<>();
  private long now;
  private int names;

  <E extends Entry> E add(E entry) {
    entries.add(entry);
    return entry;
  }

  Span span() {
    now += 2 * SECOND;
    return new Span(now, now + SECOND);
  }

  void pass(Duration time) {
    now += time.toNanos();
  }

  /// Starts a workflow whose produce is acknowledged, and returns its first item.
  Delivery start(String... expected) {
    String payload = "p" + ++names;
    Delivery item = item(QUEUE, payload, "", Attempt.NO_PART);
    add(new WorkflowStart(span(), QUEUE, payload, item.origin(), List.of(expected)));
    return item;
  }

  /// Returns an item with a new origin.
  Delivery item(String queue, String payload, String parent, int part) {
    return item(queue, payload, "", parent, part);
  }

  Delivery item(String queue, String payload, String group, String parent, int part) {
    return new Delivery(queue, 0, payload, "", group, "o" + ++names, parent, part, Join.NONE);
  }

  /// Returns a follow-up or part as it should arrive.
  Delivery arrival(Attempt sender, int index) {
    Sent sent = sender.decision().sent().get(index);
    int part = sender.decision().action() == Action.SPLIT ? index : Attempt.NO_PART;
    return item(sent.queue(), sent.payload(), sent.group(), sender.item().origin(), part);
  }

  /// Returns the item after a split, with counts that match `parts`.
  static Delivery continued(Attempt split, Attempt.Part... parts) {
    int completed = (int) List.of(parts).stream().filter(Attempt.Part::completed).count();
    return continued(split, completed, parts.length - completed, List.of(parts));
  }

  static Delivery continued(Attempt split, int completed, int failed, List<Attempt.Part> parts) {
    Delivery item = split.item();
    int total = split.decision().sent().size();
    return new Delivery(
        item.queue(),
        item.partition(),
        item.payload(),
        item.kind(),
        item.group(),
        item.origin(),
        item.parent(),
        item.part(),
        new Join(item.join().step() + 1, split.token(), total, completed, failed, parts));
  }

  /// Returns how `queue.parts` lists a part that `end` has ended.
  static Attempt.Part listed(Attempt end) {
    return new Attempt.Part(
        end.item().part(),
        end.item().origin(),
        end.decision().action() == Action.COMPLETE,
        end.decision().text());
  }

  /// Completes an item with the result `done`, and with follow-ups in one group.
  Attempt complete(Delivery item, Result result, int followUps) {
    String token = "t" + ++names;
    Decision decision =
        new Decision(Action.COMPLETE, Attempt.withToken("done", token), sent(followUps, "g"), 0);
    return add(new Attempt(span(), token, item, decision, result));
  }

  Attempt complete(Delivery item, Result result) {
    return complete(item, result, 0);
  }

  /// Completes an item after a handler that takes two hours.
  Attempt completeSlowly(Delivery item) {
    long start = span().start();
    pass(Duration.ofHours(2));
    String token = "t" + ++names;
    Decision decision =
        new Decision(Action.COMPLETE, Attempt.withToken("done", token), List.of(), 0);
    return add(new Attempt(new Span(start, span().end()), token, item, decision, Result.OK));
  }

  Attempt reject(Delivery item, Result result) {
    String token = "t" + ++names;
    Decision decision = new Decision(Action.REJECT, Attempt.withToken("bad", token), List.of(), 0);
    return add(new Attempt(span(), token, item, decision, result));
  }

  /// Splits an item with a timeout of one hour.
  Attempt split(Delivery item, Result result, int parts, String group) {
    String token = "t" + ++names;
    Decision decision =
        new Decision(Action.SPLIT, token, sent(parts, group), Duration.ofHours(1).toMillis());
    return add(new Attempt(span(), token, item, decision, result));
  }

  private List<Sent> sent(int count, String group) {
    return IntStream.range(0, count)
        .mapToObj(_ -> new Sent("next", "p" + ++names, "", group))
        .toList();
  }

  void waitReturns(Delivery item, String state, String text) {
    add(new WaitAnswer(span(), item.origin(), state, text));
  }

  void waitReturns(Attempt end) {
    boolean completed = end.decision().action() == Action.COMPLETE;
    waitReturns(
        end.item(), completed ? WaitAnswer.COMPLETED : WaitAnswer.DEAD, end.decision().text());
  }

  /// Returns the texts of the violations of one rule.
  List<String> broken(Rule rule) {
    return Checker.check(entries).violations().stream()
        .filter(violation -> violation.rule() == rule)
        .map(Violation::text)
        .toList();
  }
}
