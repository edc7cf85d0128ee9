package io.querator.access;

/// An access record whose newest change cannot be read, or is a deletion of an unknown kind.
public record DamagedRecord(long revision, String kind, String id) {

  public String cause() {
    if (AccessKind.of(kind).isEmpty()) {
      return "The row with revision %d in table access deletes the record '%s', but its kind is unknown. The record still applies."
          .formatted(revision, id);
    }
    String effect =
        switch (AccessKind.of(kind).orElseThrow()) {
          case KEY, ROLE, BINDING -> "It grants no permissions.";
          case USER -> "The user is not listed.";
          case NAMESPACE -> "The namespace is not listed, and its quotas do not apply.";
          case START -> "Nothing else is affected.";
          case AFFINITY -> "The storage has the affinity from its settings.";
        };
    return "The row with revision %d in table access has a damaged record (%s '%s'). %s"
        .formatted(revision, kind, id, effect);
  }

  public String remedy() {
    if (AccessKind.of(kind).isEmpty()) {
      return "Repair the column kind, or delete the record again through this node's API.";
    }
    String repair = "Repair the column record or restore it from a backup.";
    return kind.equals(AccessKind.START.text())
        ? repair + " If you delete it, the next start creates a key with all permissions."
        : repair
            + " To discard the record, set that column to NULL. Do not delete the row, because an older version of the record would then apply.";
  }
}
