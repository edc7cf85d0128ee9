package io.querator.client.internal.steps;

import io.querator.client.internal.steps.Records.Key;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import java.util.HashMap;
import java.util.Map;

/// The name space of steps in one attempt: a round of a loop, or everything outside of loops.
/// Thread-safe.
public final class Scope {
  public static final String LOOP_PREFIX = "querator:loop:";
  static final String ROUND_PREFIX = "querator:round:";

  private final String loop;
  private final int round;
  private final Map<Key, Use> used = new HashMap<>();
  private final Map<String, Integer> calls = new HashMap<>();

  /// Whether the loop has advanced beyond this round.
  volatile boolean ended;

  /// How often an attempt may use a name.
  enum Use {
    ONCE,
    REPEATEDLY
  }

  /// @param round counts from 1
  private Scope(String loop, int round) {
    this.loop = loop;
    this.round = round;
  }

  public static Scope outside() {
    return new Scope("", 0);
  }

  /// @param loop the record of a loop
  public static Scope currentRoundOf(Checkpoint loop) {
    return new Scope(loop.getName().substring(LOOP_PREFIX.length()), loop.getRound());
  }

  public static Scope firstRoundOf(String loop) {
    return new Scope(loop, 1);
  }

  /// Returns a checkpoint's name without the prefix of its round.
  static String nameInRound(Checkpoint stored) {
    String name = stored.getName();
    if (!stored.getLoop().startsWith(LOOP_PREFIX)) {
      return name;
    }
    String loop = stored.getLoop().substring(LOOP_PREFIX.length());
    String prefix = ROUND_PREFIX + loop + "/" + stored.getRound() + "/";
    return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
  }

  boolean isRound() {
    return round > 0;
  }

  /// Identifies a round, as in `reminders/3`.
  String label() {
    return loop + "/" + round;
  }

  /// The format is the same in all SDKs.
  public String stepKey(String origin, int undoneRuns, String name) {
    String run = undoneRuns > 0 ? origin + "." + undoneRuns : origin;
    return run + "/" + (isRound() ? label() + "/" : "") + name;
  }

  /// Returns the name under which a step of this scope is stored.
  public String storedName(String name) {
    return isRound() ? Records.fit(ROUND_PREFIX + label() + "/", name) : name;
  }

  Key key(String name) {
    return Key.ofStep(storedName(name));
  }

  /// Begins the write of a record that belongs to this scope.
  QueueCheckpointRequest.Builder request(String name) {
    QueueCheckpointRequest.Builder request =
        QueueCheckpointRequest.newBuilder().setName(storedName(name));
    return isRound() ? request.setLoop(LOOP_PREFIX + loop).setRound(round) : request;
  }

  /// Names a step or wait in a message, as in `the step 'mail' of round reminders/3`.
  public String describe(String kind, String name) {
    return "the " + kind + " '" + name + "'" + (isRound() ? " of round " + label() : "");
  }

  synchronized boolean isClaimed(Key key) {
    return used.containsKey(key);
  }

  /// @return false if the name is taken
  synchronized boolean claim(Key key, Use use) {
    Use before = used.putIfAbsent(key, use);
    return before == null || (before == Use.REPEATEDLY && use == Use.REPEATEDLY);
  }

  synchronized void free(Key key) {
    used.remove(key);
  }

  /// Counts a call of a step, and returns its number, starting at 1.
  synchronized int countCall(String name) {
    return calls.merge(name, 1, Integer::sum);
  }

  synchronized boolean wasCalled(String name) {
    return calls.containsKey(name);
  }
}
