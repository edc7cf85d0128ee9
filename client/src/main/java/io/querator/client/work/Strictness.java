package io.querator.client.work;

/// The release whose checks a program wants. A later release adds its checks under a new constant,
/// so that they never stop a program that works.
public enum Strictness {
  /// All checks of [Worker.Builder#strict()], and three rules:
  ///
  /// - A step's error ends the attempt, whatever the handler catches. To recover, give the step
  ///   [attempts][StepOptions#attempts(int)] and catch [Reject].
  /// - A value arrives as it was sent, or is refused with the path of the part that would change.
  /// - A worker that cannot read what an earlier attempt has stored gives the job back, without
  ///   using an attempt. See [Retired].
  V0_6
}
