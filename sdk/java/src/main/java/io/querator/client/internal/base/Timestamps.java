package io.querator.client.internal.base;

import com.google.protobuf.Timestamp;
import java.time.Instant;

/// Converts between Java's and Protobuf's points in time.
public final class Timestamps {
  private Timestamps() {}

  public static Timestamp of(Instant time) {
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }

  public static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }
}
