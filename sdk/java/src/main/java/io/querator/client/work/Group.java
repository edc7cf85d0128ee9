package io.querator.client.work;

/// Identifies a group, whose items are processed one at a time.
record Group(String tenant, String name) {
  boolean isNone() {
    return name.isEmpty();
  }
}
