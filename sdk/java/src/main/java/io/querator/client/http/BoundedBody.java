package io.querator.client.http;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/// Collects a response of `java.net.http`, and stops reading at a number of bytes.
final class BoundedBody implements BodySubscriber<Response> {
  private final ResponseInfo head;
  private final long bytesMax;
  private final ByteArrayOutputStream body = new ByteArrayOutputStream();
  private final CompletableFuture<Response> response = new CompletableFuture<>();
  private Flow.@Nullable Subscription subscription;

  BoundedBody(ResponseInfo head, long bytesMax) {
    this.head = head;
    this.bytesMax = bytesMax;
  }

  @Override
  public CompletionStage<Response> getBody() {
    return response;
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    given.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    for (ByteBuffer buffer : buffers) {
      byte[] bytes = new byte[(int) Math.min(buffer.remaining(), bytesMax - body.size())];
      buffer.get(bytes);
      body.writeBytes(bytes);
      if (buffer.hasRemaining() && subscription != null) {
        complete(true);
        subscription.cancel();
        return;
      }
    }
  }

  @Override
  public void onError(Throwable error) {
    response.completeExceptionally(error);
  }

  @Override
  public void onComplete() {
    complete(false);
  }

  private void complete(boolean truncated) {
    Map<String, String> headers = new HashMap<>();
    head.headers()
        .map()
        .forEach((name, values) ->
            headers.put(name.toLowerCase(Locale.ROOT), String.join(", ", values)));
    response.complete(new Response(head.statusCode(), headers, body.toByteArray(), truncated));
  }
}
