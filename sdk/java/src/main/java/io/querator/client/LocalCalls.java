package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.message.Reply;
import java.time.Duration;

/// Executes the calls of a [QueratorClient] without a network. A node uses it to run a worker in
/// its own process. Implementations are thread-safe.
public interface LocalCalls {
  /// Executes one attempt of a call. An interrupt ends a call that waits for items.
  ///
  /// @throws RefusedException for every answer other than success
  <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request, Duration timeout)
      throws RefusedException;

  /// The error response of a node.
  final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

    private final Reply reply;

    public RefusedException(Reply reply) {
      super(reply.getMessage(), null, false, false);
      this.reply = reply;
    }

    Reply reply() {
      return reply;
    }
  }
}
