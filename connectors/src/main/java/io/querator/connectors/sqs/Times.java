package io.querator.connectors.sqs;

import com.google.protobuf.Timestamp;

/// Converts the timestamps of native responses to the numbers since 1970 that SQS uses.
final class Times {
  private Times() {}

  static long micros(Timestamp time) {
    return time.getSeconds() * 1_000_000 + time.getNanos() / 1_000;
  }

  static long millis(Timestamp time) {
    return micros(time) / 1_000;
  }
}
