package io.querator.api.codec;

/// Which fields a JSON response contains. Some clients reject a field that they do not know, so a
/// released call returns newer fields only on request.
public enum Fields {
  /// The fields that each message had when it was first released.
  ORIGINAL(100),
  /// All fields of version 0.3.0.
  OF_VERSION_0_3(300),
  ALL(Integer.MAX_VALUE);

  private final int firstOmitted;

  Fields(int firstOmitted) {
    this.firstOmitted = firstOmitted;
  }

  boolean includes(FieldTable field) {
    return field.number() < firstOmitted;
  }
}
