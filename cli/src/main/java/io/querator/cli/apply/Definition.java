package io.querator.cli.apply;

import io.querator.client.message.PlannedPut;

/// One put call that a file asks for.
///
/// @param type `queue`, `topic`, `subscription`, `push` or `schedule`
/// @param name the name of a subscription or a schedule, and otherwise empty
record Definition(String type, String queue, String name, PlannedPut put, Lines lines) {
  String label() {
    return label(type, queue, name);
  }

  static String label(String type, String queue, String name) {
    return type + " " + queue + (name.isEmpty() ? "" : "/" + name);
  }

  /// Hides the request, which may contain secrets.
  @Override
  public String toString() {
    return label();
  }
}
