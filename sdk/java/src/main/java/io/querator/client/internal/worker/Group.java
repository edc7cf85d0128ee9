package io.querator.client.internal.worker;

/// Identifies a group, whose items are processed one at a time.
public record Group(String tenant, String name) {
  public boolean isNone() {
    return name.isEmpty();
  }
}
