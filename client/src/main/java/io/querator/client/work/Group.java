package io.querator.client.work;

/// What the items have in common that are worked on one after the other.
record Group(String tenant, String name) {
  boolean isNone() {
    return name.isEmpty();
  }
}
