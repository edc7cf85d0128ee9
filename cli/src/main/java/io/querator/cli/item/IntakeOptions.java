package io.querator.cli.item;

import io.querator.client.message.QueueProduceRequest;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that `produce` and `import` share.
final class IntakeOptions {
  @Option(
      names = "--charset",
      paramLabel = "NAME",
      description = "the encoding of input that is not UTF-8, such as windows-1252")
  @Nullable Charset charset;

  @Option(
      names = "--idempotency-key",
      paramLabel = "KEY",
      description =
          "deduplicate: for 15 minutes, repeating the same input with this key adds only "
              + "the missing items")
  String key = "";

  QueueProduceRequest request(String queue) {
    return QueueProduceRequest.newBuilder().setQueueName(queue).setIdempotencyKey(key).build();
  }
}
