package io.querator.cli.bench;

import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Reply;
import java.io.IOException;

/// Writes the bodies of the calls and reads what a bench needs of the answers.
sealed interface Codec permits JsonCodec, ProtobufCodec {
  /// The media type.
  String type();

  byte[] produce(QueueProduceRequest request);

  byte[] lease(QueueLeaseRequest request);

  byte[] complete(QueueCompleteRequest request);

  byte[] retry(QueueRetryRequest request);

  byte[] next(QueueNextRequest request);

  byte[] extend(QueueExtendRequest request);

  /// Reads partition, ids, attempts and lost ids of a lease's answer, the rest perhaps not.
  ///
  /// @param payloads whether the items' bytes are read, too
  /// @throws IOException if it is not such an answer
  QueueLeaseResponse leased(byte[] body, boolean payloads) throws IOException;

  /// Reads message and reason of a refusal, the rest perhaps not.
  Reply refusal(byte[] body) throws IOException;

  /// Whether an answer to an extension says that a lease is lost.
  boolean isLost(byte[] body) throws IOException;
}
