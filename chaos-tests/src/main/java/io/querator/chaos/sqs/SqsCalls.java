package io.querator.chaos.sqs;

import io.querator.chaos.history.Entry.SqsCall;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Span;
import java.net.URI;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/// Makes the calls of one SQS client, and records them. Only that client's thread uses it.
final class SqsCalls implements AutoCloseable {
  private static final int WAIT_SECONDS = 2;

  private final SqsClient sqs;
  private final History history;
  private final LongSupplier clock;

  /// @param clock nanoseconds since the run began
  SqsCalls(URI endpoint, History history, LongSupplier clock) {
    this.sqs = client(endpoint);
    this.history = history;
    this.clock = clock;
  }

  /// Returns a client with the SDK's default retries and timeouts. It ignores the user's AWS
  /// profile and proxies, and never asks the EC2 metadata service.
  static SqsClient client(URI endpoint) {
    System.setProperty("aws.disableEc2Metadata", "true");
    ProxyConfiguration noProxy =
        ProxyConfiguration.builder()
            .useEnvironmentVariableValues(false)
            .useSystemPropertyValues(false)
            .build();
    return SqsClient.builder()
        .endpointOverride(endpoint)
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("chaos", "chaos")))
        .httpClientBuilder(Apache5HttpClient.builder().proxyConfiguration(noProxy))
        .overrideConfiguration(
            client -> client.defaultProfileFile(ProfileFile.aggregator().build()))
        .build();
  }

  /// Returns whether all messages were acknowledged.
  boolean send(String queue, List<SqsCall.Message> messages) {
    List<SendMessageBatchRequestEntry> entries =
        messages.stream().map(message -> entry(queue, message)).toList();
    return record(
        SqsCall.Action.SEND,
        queue,
        messages,
        () -> sqs.sendMessageBatch(batch -> batch.queueUrl(queue).entries(entries)).failed());
  }

  private static SendMessageBatchRequestEntry entry(String queue, SqsCall.Message message) {
    String body = message.group() + "-" + message.number();
    SendMessageBatchRequestEntry.Builder entry =
        SendMessageBatchRequestEntry.builder().id(body).messageBody(body);
    if (SqsCall.isFifo(queue)) {
      entry.messageGroupId(message.group()).messageDeduplicationId(body);
    }
    return entry.build();
  }

  /// Returns no messages if the call fails.
  List<Message> receive(String queue, int count, int visibilitySeconds) {
    long start = clock.getAsLong();
    List<Message> messages = List.of();
    String error = null;
    try {
      messages =
          sqs.receiveMessage(request ->
                  request
                      .queueUrl(queue)
                      .maxNumberOfMessages(count)
                      .waitTimeSeconds(WAIT_SECONDS)
                      .visibilityTimeout(visibilitySeconds))
              .messages();
    } catch (SdkException e) {
      error = e.toString();
    }
    history.add(
        new SqsCall(
            since(start),
            SqsCall.Action.RECEIVE,
            queue,
            recorded(messages),
            visibilitySeconds,
            error));
    return messages;
  }

  void delete(String queue, List<Message> messages) {
    List<DeleteMessageBatchRequestEntry> entries =
        IntStream.range(0, messages.size())
            .mapToObj(i ->
                DeleteMessageBatchRequestEntry.builder()
                    .id(Integer.toString(i))
                    .receiptHandle(messages.get(i).receiptHandle())
                    .build())
            .toList();
    record(
        SqsCall.Action.DELETE,
        queue,
        recorded(messages),
        () -> sqs.deleteMessageBatch(batch -> batch.queueUrl(queue).entries(entries)).failed());
  }

  /// @param call returns the entries of its batch that failed
  private boolean record(
      SqsCall.Action action,
      String queue,
      List<SqsCall.Message> messages,
      Supplier<List<BatchResultErrorEntry>> call) {
    long start = clock.getAsLong();
    String error = error(call);
    history.add(new SqsCall(since(start), action, queue, messages, 0, error));
    return error == null;
  }

  private static @Nullable String error(Supplier<List<BatchResultErrorEntry>> call) {
    try {
      List<BatchResultErrorEntry> failed = call.get();
      return failed.isEmpty() ? null : failed.getFirst().toString();
    } catch (SdkException e) {
      return e.toString();
    }
  }

  private static List<SqsCall.Message> recorded(List<Message> messages) {
    return messages.stream()
        .map(message -> {
          String[] body = message.body().split("-", 2);
          return new SqsCall.Message(body[0], Long.parseLong(body[1]), message.messageId());
        })
        .toList();
  }

  private Span since(long start) {
    return new Span(start, clock.getAsLong());
  }

  @Override
  public void close() {
    sqs.close();
  }
}
