package io.querator.client.internal.steps;

import io.querator.client.internal.steps.Records.Key;
import io.querator.client.message.Checkpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The steps that earlier attempts have stored, and which of them the handler has reached in this
/// one. Guarded by its own lock.
final class Trail {
  /// A name that is too long is hashed, so a hash may stand for one of the SDK's records too.
  private static final Pattern SDK_RECORD =
      Pattern.compile("(querator|deadline|first):|[0-9a-f]{64}$");

  /// The places of the records in the order of their first writes.
  private final Map<Key, Integer> positions = new HashMap<>();

  private final NavigableMap<Integer, Checkpoint> unreached = new TreeMap<>();
  private int skippedTo = -1;

  /// Adds the next of the records with which the attempt begins.
  synchronized void add(Checkpoint stored) {
    int position = positions.size();
    positions.put(Key.of(stored), position);
    if (!stored.getSignal() && !SDK_RECORD.matcher(Scope.nameInRound(stored)).lookingAt()) {
      unreached.put(position, stored);
    }
  }

  synchronized void reach(Key key) {
    if (!unreached.isEmpty()) {
      unreached.remove(positionOf(key));
    }
  }

  /// A replayed or rejected step may have skipped its inner steps, which are stored before it.
  synchronized void skipTo(Key step) {
    skippedTo = Math.max(skippedTo, positionOf(step));
  }

  /// Returns the unreached steps that cannot be inside another step.
  synchronized List<Checkpoint> leftBehind() {
    return List.copyOf(unreached.tailMap(skippedTo, false).values());
  }

  synchronized boolean hasLeftBehindAfter(Key key) {
    return unreached.higherKey(Math.max(skippedTo, positionOf(key))) != null;
  }

  private int positionOf(Key key) {
    return positions.getOrDefault(key, Integer.MAX_VALUE);
  }
}
