package io.querator.api;

import com.google.protobuf.Message;
import io.querator.client.message.QueueCompleteRequest;
import io.querator.client.message.QueueExtendRequest;
import io.querator.client.message.QueueExtendResponse;
import io.querator.client.message.QueueLeaseRequest;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.client.message.QueueNextRequest;
import io.querator.client.message.QueueReleaseRequest;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.message.Reply;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/// Translates what the API offers only for the convenience of clients: `json`, `payload_as`, `lost`
/// and the defaults of a lease.
///
/// The node that receives a call does this before and after the handler runs. Handlers and other
/// nodes never see these forms, so they also work while a node of the previous release owns the
/// partition.
final class Shorthands {
  private Shorthands() {}

  /// Returns the request for the handler. That is the same instance if nothing changes, so that its
  /// body can be forwarded as it is.
  ///
  /// @throws ReplyException if a shorthand is invalid
  @SuppressWarnings("unchecked") // Each case keeps the type of its message.
  static <Q extends Message> Q expand(Q request) {
    return (Q)
        switch (JsonPayloads.expand(request)) {
          case QueueLeaseRequest lease
              when isShort(lease.getPayloadAs(), lease.getClientId(), lease.hasBatchSize()) ->
              lease.toBuilder()
                  .clearPayloadAs()
                  .setClientId(orRandom(lease.getClientId()))
                  .setBatchSize(lease.hasBatchSize() ? lease.getBatchSize() : 1)
                  .build();
          case QueueNextRequest next
              when isShort(next.getPayloadAs(), next.getClientId(), next.hasBatchSize()) ->
              next.toBuilder()
                  .clearPayloadAs()
                  .setClientId(orRandom(next.getClientId()))
                  .setBatchSize(next.hasBatchSize() ? next.getBatchSize() : 1)
                  .build();
          case QueueReleaseRequest release when release.getPartial() ->
              release.toBuilder().clearPartial().build();
          case Message other -> other;
        };
  }

  /// An invalid `payload_as` is refused here, before any item is leased.
  private static boolean isShort(String payloadAs, String clientId, boolean hasBatchSize) {
    var _ = PayloadForm.of(payloadAs);
    return !payloadAs.isEmpty() || clientId.isEmpty() || !hasBatchSize;
  }

  /// A name of its own keeps the call from being a duplicate, and lets it count as a consumer.
  private static String orRandom(String clientId) {
    return clientId.isEmpty()
        ? "unnamed-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong())
        : clientId;
  }

  /// Returns the handler's answer as the client gets it.
  ///
  /// @param request as the client has sent it
  @SuppressWarnings("unchecked") // Each case keeps the type of its message.
  static <A extends Message> A present(Message request, A answer) {
    return (A)
        switch (request) {
          case QueueLeaseRequest lease ->
              PayloadForm.of(lease.getPayloadAs()).applyTo((QueueLeaseResponse) answer);
          case QueueNextRequest next ->
              PayloadForm.of(next.getPayloadAs()).applyTo((QueueLeaseResponse) answer);
          case QueueCompleteRequest _, QueueRetryRequest _, QueueReleaseRequest _ ->
              LostIds.addTo((Reply) answer);
          case QueueExtendRequest _ -> LostIds.addTo((QueueExtendResponse) answer);
          default -> answer;
        };
  }
}
