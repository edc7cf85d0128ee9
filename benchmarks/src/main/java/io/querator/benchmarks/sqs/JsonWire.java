package io.querator.benchmarks.sqs;

import io.querator.cli.bench.LeanClient;
import java.io.IOException;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The JSON protocol of SQS. A single message uses the single calls, and several use the batch
/// calls.
///
/// @param signer null to send no signatures
record JsonWire(LeanClient http, String queueUrl, int visibilitySeconds, @Nullable Signer signer)
    implements Wire {
  static final int FIFO_GROUPS = 100;

  private static final int VISIBILITY_SECONDS = 60;
  private static final AtomicLong FIFO_CALLS = new AtomicLong();

  JsonWire(LeanClient http, String queueUrl, @Nullable Signer signer) {
    this(http, queueUrl, VISIBILITY_SECONDS, signer);
  }

  /// Creates a queue, and returns its URL.
  static String createQueue(LeanClient http, String name) throws IOException {
    String attributes = name.endsWith(".fifo") ? ",\"Attributes\":{\"FifoQueue\":\"true\"}" : "";
    String body = "{\"QueueName\":\"" + name + "\"" + attributes + "}";
    return Wire.values(http.post("/", headers("CreateQueue"), body), "\"QueueUrl\":\"", '"')
        .getFirst();
  }

  /// Returns the number of visible messages.
  long waiting() throws IOException {
    String name = "\"ApproximateNumberOfMessages\"";
    String attributes = post("GetQueueAttributes", "\"AttributeNames\":[" + name + "]");
    return Long.parseLong(Wire.values(attributes, name + ":\"", '"').getFirst());
  }

  /// In a FIFO queue, the messages of one call belong to one group, and the groups take turns.
  @Override
  public void send(int count) throws IOException {
    String body = "\"MessageBody\":\"" + BODY + "\"";
    if (!queueUrl.endsWith(".fifo")) {
      postEntries("SendMessage", count, _ -> body);
      return;
    }
    long call = FIFO_CALLS.incrementAndGet();
    String grouped = body + ",\"MessageGroupId\":\"g" + call % FIFO_GROUPS + "\"";
    postEntries(
        "SendMessage",
        count,
        i -> grouped + ",\"MessageDeduplicationId\":\"" + call + "-" + i + "\"");
  }

  @Override
  public List<String> receive(int count) throws IOException {
    String messages =
        post(
            "ReceiveMessage",
            "\"WaitTimeSeconds\":1,\"VisibilityTimeout\":"
                + visibilitySeconds
                + ",\"MaxNumberOfMessages\":"
                + count);
    return Wire.values(messages, "\"ReceiptHandle\":\"", '"');
  }

  @Override
  public void delete(List<String> handles) throws IOException {
    postEntries(
        "DeleteMessage", handles.size(), i -> "\"ReceiptHandle\":\"" + handles.get(i) + "\"");
  }

  private void postEntries(String action, int count, IntFunction<String> fields)
      throws IOException {
    if (count == 1) {
      post(action, fields.apply(0));
      return;
    }
    StringJoiner entries = new StringJoiner(",", "\"Entries\":[", "]");
    for (int i = 0; i < count; i++) {
      entries.add("{\"Id\":\"" + i + "\"," + fields.apply(i) + "}");
    }
    Wire.withoutFailures(post(action + "Batch", entries.toString()));
  }

  private String post(String action, String fields) throws IOException {
    String body = "{\"QueueUrl\":\"" + queueUrl + "\"," + fields + "}";
    return http.post(
        "/", headers(action) + (signer == null ? "" : signer.headers(action, body)), body);
  }

  private static String headers(String action) {
    return "Content-Type: application/x-amz-json-1.0\r\nX-Amz-Target: AmazonSQS." + action + "\r\n";
  }
}
