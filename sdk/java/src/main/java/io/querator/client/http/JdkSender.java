package io.querator.client.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Sends requests through the `java.net.http` client that an application has supplied. Thread-safe.
record JdkSender(HttpClient http) {
  Response send(Request request, Exchange exchange)
      throws IOException, InterruptedException, TimeoutException {
    TrackedBody body = new TrackedBody(request.body() == null ? new byte[0] : request.body());
    HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(request.url()));
    request.headers().forEach(builder::header);
    if (request.body() != null) {
      builder.POST(body);
    }
    CompletableFuture<Response> response = begin(builder.build(), request.responseBytesMax());
    exchange.onAbort(() -> response.cancel(true));
    boolean connected = true;
    try {
      return response.get(exchange.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      // A cancelled request may fail instead of being reported as cancelled.
      exchange.throwIfEnded();
      Throwable cause = e.getCause() == null ? e : e.getCause();
      connected =
          !(cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException);
      throw cause instanceof IOException failure ? failure : new IOException(cause);
    } finally {
      // This has no effect on a complete response. Otherwise it closes the connection.
      response.cancel(true);
      if (body.stop() && connected) {
        exchange.markSent();
      }
    }
  }

  /// Takes the response from its body. The JDK completes its own future in the common pool, which a
  /// parallel stream of the application may keep busy for longer than a lease lasts.
  private CompletableFuture<Response> begin(HttpRequest request, long bytesMax) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    CompletableFuture<?> sending =
        http.sendAsync(
            request,
            head -> {
              BoundedBody body = new BoundedBody(head, bytesMax);
              body.getBody().thenAccept(response::complete);
              return body;
            });
    sending.whenComplete((result, failure) -> {
      if (failure != null) {
        response.completeExceptionally(failure);
      }
    });
    response.whenComplete((result, failure) -> {
      if (response.isCancelled()) {
        sending.cancel(true);
      }
    });
    return response;
  }
}
