package io.querator.client.work;

import com.google.protobuf.Timestamp;
import java.time.Instant;

/// Converts between Java's and Protobuf's points in time.
final class Timestamps {
  private Timestamps() {}

  static Timestamp of(Instant time) {
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }

  static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }
}
