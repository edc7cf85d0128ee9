package io.querator.storage.state.redrive;

import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.Redrive.Kept;
import io.querator.storage.encoding.StoredJson;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;

/// The jobs that a partition of a dead-letter queue has taken back during its latest redrive,
/// because their queues could not resume them.
///
/// @param redrive the id of the redrive
public record RefusedResumes(String redrive, Kept counts) {
  public static final StateKey KEY = new StateKey(StateKind.REFUSED_RESUMES, "latest");

  public StateEntry encode() {
    return new StateEntry(KEY, StoredJson.write(this));
  }

  public static RefusedResumes decode(StateEntry entry) {
    return StoredJson.read(entry.value(), RefusedResumes.class);
  }

  /// Reads the counts of one redrive. Blocks.
  public static Kept read(PartitionStore store, Opened partition, String redrive) {
    return store.state(partition, KEY.kind(), "", 1).stream()
        .map(RefusedResumes::decode)
        .filter(stored -> stored.redrive.equals(redrive))
        .map(RefusedResumes::counts)
        .findAny()
        .orElse(Kept.NONE);
  }
}
