package io.querator.queue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The result of a [io.querator.queue.JobCommand.Cancel].
///
/// @param states one for each id of the command
/// @param partQueues the queues to which the cancelled items are known to have sent parts
/// @param parents the origins and runs under which those parts are cancelled
public record CancelResult(List<State> states, List<String> partQueues, List<String> parents) {
  public enum State {
    CANCELLED,
    /// The item ends as cancelled when its lease ends.
    CANCELLING,
    /// The item stays dead, and its parts are cancelled.
    DEAD,
    /// The item has moved or ended, so the caller must look it up again.
    MOVED
  }

  public CancelResult {
    states = List.copyOf(states);
    partQueues = partQueues.stream().distinct().toList();
    parents = parents.stream().distinct().toList();
  }

  /// Adds the result of a later turn, to which this one has left some of the items.
  public CancelResult plus(CancelResult next) {
    return new CancelResult(
        IntStream.range(0, states.size())
            .mapToObj(i -> states.get(i) == State.MOVED ? next.states.get(i) : states.get(i))
            .toList(),
        Stream.concat(partQueues.stream(), next.partQueues.stream()).toList(),
        Stream.concat(parents.stream(), next.parents.stream()).toList());
  }
}
