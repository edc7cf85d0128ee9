package io.querator.node.contract;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.querator.client.Call;
import io.querator.client.message.Reply;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.classic.MinimalHttpClient;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.impl.io.MonitoringResponseOutOfOrderStrategy;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.io.entity.InputStreamEntity;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/// A plain HTTP client for a node. It returns each response unchanged, and never retries or adds
/// anything.
///
/// Safe for use by many threads.
public final class ApiClient implements AutoCloseable {
  /// A connection that was unused for so long is looked at before it is used, for the node may have
  /// closed it.
  private static final TimeValue TRUSTED = TimeValue.ofMilliseconds(100);

  /// A call that says nothing for so long is never answered.
  private static final Timeout SILENCE = Timeout.ofMinutes(5);

  private final Supplier<URI> node;

  /// The header `Authorization` of requests that have none of their own; none if it is empty.
  private final Supplier<String> authorization;

  private final MinimalHttpClient http;

  /// @param node where it is at the moment
  public ApiClient(Supplier<URI> node) {
    this(node, () -> "");
  }

  /// @param authorization the header of that name, if a request has none of its own; or empty
  public ApiClient(Supplier<URI> node, Supplier<String> authorization) {
    this(node, authorization, TimeValue.NEG_ONE_SECOND);
  }

  /// For a node that soon closes idle connections: a request that is sent on one just then is lost.
  ///
  /// @param ageMax no older connection is used again
  public ApiClient(Supplier<URI> node, Duration ageMax) {
    this(node, () -> "", TimeValue.of(ageMax));
  }

  private ApiClient(Supplier<URI> node, Supplier<String> authorization, TimeValue ageMax) {
    this.node = node;
    this.authorization = authorization;
    http = blockingClient(ageMax);
  }

  /// It blocks the thread that waits, which takes the least of the processors.
  ///
  /// @param ageMax negative: none
  private static MinimalHttpClient blockingClient(TimeValue ageMax) {
    return HttpClients.createMinimal(
        PoolingHttpClientConnectionManagerBuilder.create()
            .setMaxConnPerRoute(Integer.MAX_VALUE)
            .setMaxConnTotal(Integer.MAX_VALUE)
            .setTlsSocketStrategy((_, host, _, _, _) -> {
              throw new IOException("no TLS with " + host);
            })
            .setConnectionFactory(
                ManagedHttpClientConnectionFactory.builder()
                    .responseOutOfOrderStrategy(MonitoringResponseOutOfOrderStrategy.INSTANCE)
                    .build())
            .setDefaultConnectionConfig(
                ConnectionConfig.custom()
                    .setValidateAfterInactivity(TRUSTED)
                    .setTimeToLive(ageMax)
                    .setSocketTimeout(SILENCE)
                    .build())
            .build());
  }

  /// Calls, in one encoding or another, and expects success.
  public <A extends Message> A ok(Call<?, A> call, MessageOrBuilder request) {
    Encoding sent = Encoding.any();
    // in one piece: to look for an early refusal takes a millisecond for every 8 KiB
    HttpEntity body = new ByteArrayEntity(sent.encode(request), null);
    Answer answer =
        wait(
            request(
                "POST",
                call.path(),
                body,
                "Content-Type",
                sent.type(),
                "Accept",
                Encoding.any().type()));
    if (!answer.ok()) {
      throw new AssertionError(call.path() + " answered " + answer);
    }
    return answer.as(call.answer());
  }

  /// Like [#ok], with the header that the SDKs send.
  public <A extends Message> A all(Call<?, A> call, MessageOrBuilder request) {
    Answer answer = send(call, request, Encoding.any(), "application/json;fields=all");
    if (!answer.ok()) {
      throw new AssertionError(call.path() + " answered " + answer);
    }
    return answer.as(call.answer());
  }

  /// Calls, in one encoding or another, and expects a refusal.
  public Reply refused(Call<?, ?> call, MessageOrBuilder request) {
    Answer answer = send(call, request);
    if (answer.ok()) {
      throw new AssertionError(call.path() + " answered " + answer);
    }
    return answer.reply();
  }

  /// Calls in one encoding or another.
  public Answer send(Call<?, ?> call, MessageOrBuilder request) {
    return wait(request(call, request, Encoding.any(), Encoding.any().type()));
  }

  /// Calls in a given encoding.
  ///
  /// @param accept the header
  public Answer send(Call<?, ?> call, MessageOrBuilder request, Encoding sent, String accept) {
    return wait(request(call, request, sent, accept));
  }

  /// Calls, in one encoding or another, without waiting. Cancelling the future closes the
  /// connection.
  public CompletableFuture<Answer> later(Call<?, ?> call, MessageOrBuilder request) {
    return later(request(call, request, Encoding.any(), Encoding.any().type()));
  }

  /// Posts JSON in which `'` stands for `"`.
  ///
  /// @param headers names and values
  public Answer json(String path, String json, String... headers) {
    return exchange("POST", path, json.replace('\'', '"').getBytes(UTF_8), headers);
  }

  /// The header value that makes this client send the UTF-8 bytes of `text`.
  public static String inUtf8(String text) {
    String raw = new String(text.getBytes(UTF_8), ISO_8859_1);
    if (raw.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("HttpClient would replace some bytes of " + text);
    }
    return raw;
  }

  public Answer get(String path, String... headers) {
    return wait(request("GET", path, null, headers));
  }

  /// Sends whatever request.
  ///
  /// @param headers names and values
  public Answer exchange(String method, String path, byte[] body, String... headers) {
    return wait(request(method, path, entity(body), headers));
  }

  /// Sends whatever request, and does not wait.
  ///
  /// @param headers names and values
  public CompletableFuture<Answer> exchangeLater(
      String method, String path, byte[] body, String... headers) {
    return later(request(method, path, entity(body), headers));
  }

  /// Posts a body of which the node is not told how long it is.
  public Answer chunked(String path, byte[] body) {
    return wait(request("POST", path, new InputStreamEntity(new ByteArrayInputStream(body), null)));
  }

  private HttpUriRequestBase request(
      Call<?, ?> call, MessageOrBuilder request, Encoding sent, String accept) {
    HttpEntity body = entity(sent.encode(request));
    return request("POST", call.path(), body, "Content-Type", sent.type(), "Accept", accept);
  }

  private static @Nullable HttpEntity entity(byte[] body) {
    // in pieces, after each of which it is looked whether the node has answered already
    return body.length == 0
        ? null
        : new InputStreamEntity(new ByteArrayInputStream(body), body.length, null);
  }

  private HttpUriRequestBase request(
      String method, String path, @Nullable HttpEntity body, String... headers) {
    var request = new HttpUriRequestBase(method, URI.create(node.get() + path));
    request.setEntity(body);
    for (int i = 0; i < headers.length; i += 2) {
      request.addHeader(headers[i], headers[i + 1]);
    }
    String shown = authorization.get();
    if (!shown.isEmpty() && !request.containsHeader(HttpHeaders.AUTHORIZATION)) {
      request.addHeader(HttpHeaders.AUTHORIZATION, shown);
    }
    return request;
  }

  private Answer send(HttpUriRequestBase request) throws IOException {
    return http.execute(
        new HttpHost(request.getScheme(), request.getAuthority()),
        request,
        response -> {
          HttpEntity body = response.getEntity();
          return new Answer(
              response.getCode(),
              List.of(response.getHeaders()),
              body == null ? new byte[0] : EntityUtils.toByteArray(body));
        });
  }

  private Answer wait(HttpUriRequestBase request) {
    try {
      return send(request);
    } catch (IOException e) {
      throw new AssertionError("no answer to " + request + ": " + e, e);
    }
  }

  private CompletableFuture<Answer> later(HttpUriRequestBase request) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    // nothing where it has come
    var _ = answer.whenComplete((_, _) -> request.cancel());
    Thread.ofVirtual()
        .start(() -> {
          try {
            answer.complete(send(request));
          } catch (IOException | RuntimeException e) {
            answer.completeExceptionally(e);
          }
        });
    return answer;
  }

  public static Answer join(CompletableFuture<Answer> answer) {
    try {
      return answer.join();
    } catch (CompletionException e) {
      throw new AssertionError("no answer: " + e.getCause(), e.getCause());
    }
  }

  @Override
  public void close() {
    http.close(CloseMode.IMMEDIATE);
  }
}
