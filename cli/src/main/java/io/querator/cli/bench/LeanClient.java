package io.querator.cli.bench;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.message.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Lets other benchmarks make any call over the low-overhead connection of `querator bench`. Used
/// by one thread.
public final class LeanClient implements Closeable {
  private static final int OK = 200;

  private final HttpConnection connection;
  private final Map<String, byte[]> heads = new HashMap<>();

  public LeanClient(URI node) throws IOException {
    connection = new HttpConnection(new Endpoint(node, Optional.empty()), Duration.ofMinutes(2));
  }

  /// @return the body of the answer
  /// @throws IOException also if the call is refused
  public byte[] call(Call<?, ?> call, Message.Builder request) throws IOException {
    byte[] head =
        heads.computeIfAbsent(call.path(), path -> connection.head(path, "application/protobuf"));
    HttpConnection.Answer answer = connection.post(head, request.build().toByteArray());
    if (answer.status() != OK) {
      throw new IOException(
          call.path() + " was refused: " + Reply.parseFrom(answer.body()).getMessage());
    }
    return answer.body();
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
