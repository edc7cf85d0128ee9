package io.querator.benchmarks.sqs;

import io.querator.cli.bench.LeanClient;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;

/// The Query protocol of SQS, with the same calls as [JsonWire]. Querator's receipt handles need no
/// percent-encoding.
///
/// @param encodedQueueUrl percent-encoded
record QueryWire(LeanClient http, String encodedQueueUrl) implements Wire {
  private static final String HEADERS = "Content-Type: application/x-www-form-urlencoded\r\n";

  @Override
  public void send(int count) throws IOException {
    postEntries("SendMessage", count, _ -> "MessageBody=" + BODY);
  }

  @Override
  public List<String> receive(int count) throws IOException {
    String messages =
        post(
            "ReceiveMessage",
            "&WaitTimeSeconds=1&VisibilityTimeout=60&MaxNumberOfMessages=" + count);
    return Wire.values(messages, "<ReceiptHandle>", '<');
  }

  @Override
  public void delete(List<String> handles) throws IOException {
    postEntries("DeleteMessage", handles.size(), i -> "ReceiptHandle=" + handles.get(i));
  }

  private void postEntries(String action, int count, IntFunction<String> field) throws IOException {
    if (count == 1) {
      post(action, "&" + field.apply(0));
      return;
    }
    StringBuilder entries = new StringBuilder();
    for (int i = 0; i < count; i++) {
      String prefix = "&" + action + "BatchRequestEntry." + (i + 1) + ".";
      entries.append(prefix).append("Id=").append(i).append(prefix).append(field.apply(i));
    }
    Wire.withoutFailures(post(action + "Batch", entries.toString()));
  }

  private String post(String action, String parameters) throws IOException {
    String body =
        "Action=" + action + "&Version=2012-11-05&QueueUrl=" + encodedQueueUrl + parameters;
    return http.post("/", HEADERS, body);
  }
}
