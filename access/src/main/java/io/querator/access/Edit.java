package io.querator.access;

/// Removes a record, or stores it and replaces any record that has the same id.
record Edit(AccessRecord record, boolean removed) {
  static Edit put(AccessRecord record) {
    return new Edit(record, false);
  }

  static Edit remove(AccessRecord record) {
    return new Edit(record, true);
  }
}
