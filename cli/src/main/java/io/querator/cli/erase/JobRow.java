package io.querator.cli.erase;

import io.querator.client.message.FoundItem;
import io.querator.client.message.StorageItem;
import java.util.List;

/// What an erasure needs to know about one stored row of a job. A dead job can have two rows: its
/// kept record and its dead letter.
///
/// @param tenant the job's own tenant, or else that of its nearest ancestor that has one
/// @param parent the origin of the job that this one came from, or empty. Parts, follow-ups, copies
///   and the jobs of failure handlers have one
/// @param isPart whether the job reports its end to its parent
/// @param partQueues the queues to which the job has sent parts
/// @param handlerQueue the queue in which a failure handler may have a job for this one, or empty
record JobRow(
    String queue,
    String id,
    String origin,
    Kind kind,
    String tenant,
    String parent,
    boolean isPart,
    List<String> partQueues,
    String handlerQueue) {
  enum Kind {
    UNFINISHED,
    LEASED,
    DEAD_LETTER,
    KEPT
  }

  static JobRow of(String queue, FoundItem found) {
    StorageItem item = found.getItem();
    return new JobRow(
        queue,
        item.getId(),
        item.getOrigin().isEmpty() ? item.getId() : item.getOrigin(),
        kind(item),
        item.getTenant().isEmpty() ? found.getAncestorTenant() : item.getTenant(),
        item.getParent(),
        item.hasPart(),
        List.copyOf(found.getAllPartQueuesList()),
        handlerQueue(queue, item));
  }

  /// A redrive removes the link to the handler's job, but not that job.
  private static String handlerQueue(String queue, StorageItem item) {
    boolean wasRedriven =
        item.getEventsList().stream()
            .anyMatch(
                event -> event.getKind().equals("redriven") || event.getKind().equals("resumed"));
    if (item.getHandlerJob().isEmpty() && !wasRedriven) {
      return "";
    }
    return item.hasEndedAt() || item.getDeadFrom().isEmpty() ? queue : item.getDeadFrom();
  }

  private static Kind kind(StorageItem item) {
    if (item.hasEndedAt()) {
      return Kind.KEPT;
    }
    if (item.getIsLeased()) {
      return Kind.LEASED;
    }
    return item.getDeadFrom().isEmpty() ? Kind.UNFINISHED : Kind.DEAD_LETTER;
  }

  boolean hasParts() {
    return !partQueues.isEmpty();
  }

  /// Whether the job can still run.
  boolean isOpen() {
    return kind == Kind.UNFINISHED || kind == Kind.LEASED;
  }

  /// Whether a job may wait for this one, and would run again if this one were deleted.
  boolean isOpenPart() {
    return isOpen() && isPart;
  }

  /// Whether the origin may find this job after [#idToDelete] has missed it.
  boolean canBeFollowed() {
    return kind != Kind.KEPT && !idToDelete().equals(origin);
  }

  /// Returns the id for a delete. An open parent is deleted long after it was found, and only its
  /// origin follows it if it moves.
  String idToDelete() {
    return isOpen() && (hasParts() || !handlerQueue.isEmpty()) ? origin : id;
  }
}
