package io.querator.chaos.history;

/// How the machine's processors were used during about one second. Both numbers are shares of the
/// time of all processors.
///
/// @param idlePercent the time that was unused, or used only by programs of low priority
/// @param busiestPercent the time of the busiest process that the run has started, usually a node
public record MachineLoad(Span span, int idlePercent, int busiestPercent)
    implements Entry.Operations {
  /// The share that was in use apart from the busiest process. It includes the time that a
  /// hypervisor has withheld.
  public int othersPercent() {
    return Math.max(0, 100 - idlePercent - busiestPercent);
  }
}
