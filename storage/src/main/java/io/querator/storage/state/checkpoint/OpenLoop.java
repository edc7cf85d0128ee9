package io.querator.storage.state.checkpoint;

/// What a [CheckpointIndex] needs in order to discard a loop's current round without reading its
/// values.
///
/// @param id the id of the loop's own checkpoint
/// @param from no step of the round has a lower number
/// @param bytes the total size of the values of those steps
/// @param inlineBytes the same without the large values
public record OpenLoop(String id, int round, int from, int bytes, int inlineBytes) {
  private static final int PREFIX_CHARACTERS = 8;

  /// Returns how the ids of a loop's steps begin. Other ids have no dot.
  static String stepPrefix(String loopId) {
    return "." + loopId.substring(0, PREFIX_CHARACTERS);
  }

  public boolean hasStep(String stepId) {
    return stepId.startsWith(stepPrefix(id));
  }

  OpenLoop plus(int moreBytes, int moreInlineBytes) {
    return new OpenLoop(id, round, from, bytes + moreBytes, inlineBytes + moreInlineBytes);
  }

  /// Allows for steps that may have moved down as far as `number`.
  OpenLoop renumberedFrom(int number) {
    return new OpenLoop(id, round, Math.min(from, number), bytes, inlineBytes);
  }
}
