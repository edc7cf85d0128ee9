package io.querator.api.route;

import com.google.protobuf.Message;
import io.querator.api.RequestContext;
import io.querator.client.Call;
import io.querator.cluster.NodeId;
import io.querator.service.routing.PartitionSlot;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The transport that forwards calls to other nodes. A forwarded call is never forwarded again.
public interface Forwarding {
  /// A call to be forwarded.
  ///
  /// @param slot the partition that it is for, or null if it is for the node itself
  /// @param timeout how long the whole call may take
  /// @param trace the `traceparent` to store with its items, or empty
  /// @param idempotencyKey the value of the header `Idempotency-Key`, or empty
  record Forward<A extends Message>(
      Call<?, A> call,
      Message request,
      RequestContext context,
      @Nullable PartitionSlot slot,
      Duration timeout,
      String trace,
      String idempotencyKey) {
    public Forward {
      request = ExplicitDefaults.addTo(request);
    }

    /// Creates a call that has the client's idempotency key.
    public Forward(
        Call<?, A> call,
        Message request,
        RequestContext context,
        @Nullable PartitionSlot slot,
        Duration timeout,
        String trace) {
      this(
          call,
          request,
          context,
          slot,
          timeout,
          trace,
          Objects.requireNonNullElse(context.idempotencyKey(), ""));
    }

    public Forward<A> with(Duration otherTimeout, String otherKey) {
      return new Forward<>(call, request, context, slot, otherTimeout, trace, otherKey);
    }
  }

  /// @throws io.querator.api.MovedException if the node has certainly not executed the call, and
  ///   another one may
  /// @throws io.querator.api.ReplyException if the node refuses the call, or the outcome is unknown
  <A extends Message> A forward(NodeId node, Forward<A> forward);

  /// Like [#forward], for a call whose answer is a streamed list.
  ///
  /// @param element the default instance of the list's elements
  <E extends Message> void forwardList(
      NodeId node, Forward<?> forward, E element, Consumer<E> elements);
}
