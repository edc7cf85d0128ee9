package io.querator.node.check;

/// What another node has said about a marker that this node has just written.
///
/// @param confirmedMillis for how long that node has used its database without a break since it was
///   confirmed, or 0 if it is not confirmed
record MarkerReport(Kind kind, long confirmedMillis) {
  enum Kind {
    /// The node has read the marker.
    SAME,
    /// The node's database accepts writes, but does not have the marker.
    DIFFERENT,
    /// The node has lost its database, and this node's database has its last confirmed marker.
    LAST_MARKER_FOUND,
    /// The node has lost its database, and this node's database lacks its last confirmed marker.
    LAST_MARKER_MISSING,
    /// The node does not have the storage.
    ABSTAINS,
    /// The node or its database did not answer, or the answer proves nothing.
    UNKNOWN,
    /// The node's port refuses connections.
    DOWN
  }

  MarkerReport(Kind kind) {
    this(kind, 0);
  }
}
