package io.querator.benchmarks.sqs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The three calls in a message's life, in one protocol and on one connection. The implementations
/// write and scan plain text, so that the processors are left to the servers. Used by one thread.
interface Wire {
  /// Has 100 bytes, none of which needs escaping in any protocol.
  String BODY = "abcdefghij".repeat(10);

  void send(int count) throws IOException;

  /// Waits for a message, and returns the receipt handles or ids of up to `count` messages.
  List<String> receive(int count) throws IOException;

  void delete(List<String> handles) throws IOException;

  /// Returns each text in `response` that follows `prefix` and ends before the character `end`.
  static List<String> values(String response, String prefix, char end) {
    List<String> values = new ArrayList<>();
    for (int at = response.indexOf(prefix); at >= 0; at = response.indexOf(prefix, at)) {
      int start = at + prefix.length();
      at = response.indexOf(end, start);
      values.add(response.substring(start, at));
    }
    return values;
  }

  /// Returns the response, unless it reports a failed entry of an SQS batch.
  static String withoutFailures(String response) throws IOException {
    if (response.contains("SenderFault")) {
      throw new IOException("an entry of a batch failed: " + response);
    }
    return response;
  }
}
