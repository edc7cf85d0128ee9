package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Entry.SqsCall;
import io.querator.chaos.history.Entry.SqsCall.Action;
import io.querator.chaos.history.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the calls of the SQS clients, which share no queue with the native clients.
///
/// A retried send may add a message to a standard queue twice, as on Amazon SQS. Each copy has its
/// own message id.
final class SqsRules {
  /// The restart of a killed node is recorded as a fault of its own.
  private static final Set<String> KILLS = Set.of("kill-node", "kill-leader", "start-node");

  /// The load balancer stops using a node that takes this long to answer its health checks.
  private static final long STALL_NANOS = Duration.ofMillis(700).toNanos();

  /// How long after a fault the cluster may still be recovering from it.
  private static final long RECOVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private final List<Violation> violations = new ArrayList<>();

  /// The calls that concern each message, in the order in which they ended.
  private final Map<Key, List<SqsCall>> callsByMessage = new LinkedHashMap<>();

  private record Key(String queue, String group, long number) {
    Key(SqsCall call, SqsCall.Message message) {
      this(call.queue(), message.group(), message.number());
    }

    Key previous() {
      return new Key(queue, group, number - 1);
    }

    @Override
    public String toString() {
      return "SQS message " + group + "-" + number + " of " + queue;
    }
  }

  private SqsRules() {}

  static List<Violation> check(List<Entry> history) {
    SqsRules rules = new SqsRules();
    List<SqsCall> calls = Evidence.all(history, SqsCall.class);
    for (SqsCall call : calls) {
      for (SqsCall.Message message : call.messages()) {
        rules
            .callsByMessage
            .computeIfAbsent(new Key(call, message), _ -> new ArrayList<>())
            .add(call);
      }
    }
    rules.callsByMessage.keySet().forEach(rules::checkMessage);
    List<Entry.Fault> faults = Evidence.all(history, Entry.Fault.class);
    List<Span> stalls =
        Evidence.all(history, Entry.Standstill.class).stream()
            .map(Entry.Standstill::span)
            .filter(span -> span.end() - span.start() >= STALL_NANOS)
            .toList();
    for (SqsCall call : calls) {
      if (call.error() != null) {
        rules.checkError(call, faults, stalls);
      } else if (call.action() == Action.RECEIVE && SqsCall.isFifo(call.queue())) {
        rules.checkOrder(call);
      }
    }
    return rules.violations;
  }

  private List<SqsCall> calls(Key key, Action action) {
    return callsByMessage.getOrDefault(key, List.of()).stream()
        .filter(call -> call.action() == action)
        .toList();
  }

  private void checkMessage(Key key) {
    List<SqsCall> sends = calls(key, Action.SEND);
    List<SqsCall> receives = calls(key, Action.RECEIVE);
    boolean existed = !receives.isEmpty() || sends.stream().anyMatch(send -> send.error() == null);
    if (sends.isEmpty()) {
      report(Rule.NOTHING_COMES_FROM_NOWHERE, key, "was never sent");
    } else if (existed && calls(key, Action.DELETE).isEmpty()) {
      report(Rule.NOTHING_IS_LOST, key, "is gone, although nobody deleted it");
    }
    if (SqsCall.isFifo(key.queue())
        && receives.stream().flatMap(call -> ids(call, key).stream()).distinct().count() > 1) {
      report(Rule.AN_ITEM_IS_THERE_ONCE, key, "was not deduplicated");
    }
    for (SqsCall delete : calls(key, Action.DELETE)) {
      if (delete.error() == null) {
        ids(delete, key).forEach(id -> checkStaysDeleted(key, id, delete, receives));
      }
    }
  }

  private static List<String> ids(SqsCall call, Key key) {
    return call.messages().stream()
        .filter(message -> new Key(call, message).equals(key))
        .map(SqsCall.Message::id)
        .toList();
  }

  /// A delete is certain only within the visibility timeout. After a failover, a late delete
  /// succeeds without finding its message.
  private void checkStaysDeleted(Key key, String id, SqsCall delete, List<SqsCall> receives) {
    List<SqsCall> ofCopy = receives.stream().filter(call -> ids(call, key).contains(id)).toList();
    boolean inTime =
        ofCopy.stream()
            .filter(receive -> receive.visibilitySeconds() > 1)
            .filter(receive -> receive.span().before(delete.span()))
            .findFirst()
            .filter(receive -> delete.span().end() < visibleAgainAt(receive))
            .isPresent();
    if (inTime && ofCopy.stream().anyMatch(receive -> delete.span().before(receive.span()))) {
      report(Rule.COMPLETED_STAYS_COMPLETED, key, "was received after it was deleted");
    }
  }

  private static long visibleAgainAt(SqsCall receive) {
    return receive.span().start() + Duration.ofSeconds(receive.visibilitySeconds()).toNanos();
  }

  /// A message's predecessor must either come directly before it in the same response, or be
  /// deleted. In the second case, the predecessor is never received again.
  private void checkOrder(SqsCall receive) {
    Map<String, Long> lastOfGroup = new LinkedHashMap<>();
    for (SqsCall.Message message : receive.messages()) {
      Key key = new Key(receive, message);
      Long last = lastOfGroup.put(key.group(), key.number());
      if (last == null ? !isGone(key.previous(), receive.span()) : last != key.number() - 1) {
        List<Entry> evidence = new ArrayList<>(List.of(receive));
        evidence.addAll(callsByMessage.getOrDefault(key.previous(), List.of()));
        String text = key + " was received before its predecessor was deleted";
        violations.add(new Violation(Rule.A_GROUP_KEEPS_ITS_ORDER, text, evidence));
      }
    }
  }

  private boolean isGone(Key key, Span by) {
    return key.number() == 0
        || (calls(key, Action.DELETE).stream().anyMatch(delete -> !by.before(delete.span()))
            && calls(key, Action.RECEIVE).stream().noneMatch(later -> by.before(later.span())));
  }

  private void checkError(SqsCall call, List<Entry.Fault> faults, List<Span> stalls) {
    if (stalls.stream()
        .anyMatch(stall -> Evidence.overlaps(stall, call.span().start(), call.span().end()))) {
      return;
    }
    Span around = new Span(call.span().start() - RECOVERY_NANOS, call.span().end());
    List<Entry.Fault> recent =
        faults.stream().filter(fault -> fault.span().overlaps(around)).toList();
    if (recent.stream().allMatch(fault -> KILLS.contains(fault.kind()))) {
      List<Entry> evidence = new ArrayList<>(List.of(call));
      evidence.addAll(recent);
      String text = "an SQS call to " + call.queue() + " failed: " + call.error();
      violations.add(new Violation(Rule.SQS_CALLS_SURVIVE_A_KILLED_NODE, text, evidence));
    }
  }

  private void report(Rule rule, Key key, String problem) {
    List<Entry> evidence = List.copyOf(callsByMessage.getOrDefault(key, List.of()));
    violations.add(new Violation(rule, key + " " + problem, evidence));
  }
}
