package io.querator.storage.state;

import io.querator.storage.encoding.StoredJson;

/// Marks a partition that has stored a loop or a large checkpoint, which version 0.4.0 cannot read.
/// The batch that writes this record locks that version out.
public record LoopFormatMark() {
  public static final StateKey KEY = new StateKey(StateKind.JOB_FORMAT, "loops");

  public StateEntry encode() {
    return new StateEntry(KEY, StoredJson.write(this));
  }
}
