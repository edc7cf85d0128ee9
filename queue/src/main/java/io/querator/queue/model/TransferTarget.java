package io.querator.queue.model;

/// Where an item is sent. Each redriven row stores its target as text.
///
/// @param partition the index of the partition for items without a tenant or group. If that
///   partition is gone, they go to the queue's first partition
/// @param resumedBy the id of the redrive that resumes the item, or empty if it is not resumed
public record TransferTarget(String queue, int partition, String resumedBy) {
  /// No queue name contains this character.
  private static final String SEPARATOR = "~";

  public TransferTarget(String queue, int partition) {
    this(queue, partition, "");
  }

  /// @param text from [#toString], or a queue name, which stands for the queue's first partition
  public static TransferTarget of(String text) {
    String[] fields = text.split(SEPARATOR, 3);
    return new TransferTarget(
        fields[0],
        fields.length > 1 ? Integer.parseInt(fields[1]) : 0,
        fields.length > 2 ? fields[2] : "");
  }

  public boolean resumes() {
    return !resumedBy.isEmpty();
  }

  @Override
  public String toString() {
    return queue + SEPARATOR + partition + (resumes() ? SEPARATOR + resumedBy : "");
  }
}
