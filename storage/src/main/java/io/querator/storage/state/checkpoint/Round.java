package io.querator.storage.state.checkpoint;

/// How a [CheckpointRecord] relates to a loop of its job. The record is either a step of one round,
/// or the loop itself with its state as the value.
///
/// @param loop for a step, the name of its loop. It is empty in the loop's own record
/// @param number the round, from 1
/// @param finished whether the loop has ended instead of running this round
public record Round(String loop, int number, boolean finished) {
  /// The record has nothing to do with a loop.
  public static final Round NONE = new Round("", 0, false);

  public boolean isStep() {
    return !loop.isEmpty();
  }

  public boolean isLoop() {
    return loop.isEmpty() && number > 0;
  }
}
