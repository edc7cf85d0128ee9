package io.querator.cli.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.text.UsageException;
import io.querator.client.ClientSettings;
import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import io.querator.client.http.Exchange;
import io.querator.client.http.HttpSender;
import io.querator.client.http.Request;
import io.querator.client.http.Response;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The connection to the nodes of a context: a client, and plain HTTP for any other request.
public final class Connection {
  /// A single URL is often a load balancer, and some requests are sent only once. They need time
  /// for several attempts to connect, which start a second apart.
  private static final Duration SINGLE_URL_CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final Context context;
  private final Duration timeout;
  private final @Nullable SSLContext tls;
  private final QueratorClient client;

  Connection(Context context, Duration timeout) {
    this(context, timeout, null);
  }

  /// @param localCertificate the certificate file of the node, if it is the [LocalNode]
  Connection(Context context, Duration timeout, @Nullable Path localCertificate) {
    this.context = context;
    this.timeout = timeout;
    if (context.tls().equals(Context.NO_FILES)) {
      tls = localCertificate == null ? null : LocalNodeTrust.context(localCertificate);
    } else {
      tls = TlsOptions.load(context.tls());
    }
    ClientSettings.Builder settings =
        ClientSettings.builder(context.urls()).callTimeout(timeout).requestTimeout(timeout);
    if (context.urls().size() == 1) {
      settings.connectTimeout(SINGLE_URL_CONNECT_TIMEOUT);
    }
    if (tls != null) {
      settings.tls(tls);
    }
    if (context.key() != null) {
      settings.apiKey(context.key().text());
    }
    try {
      client = new QueratorClient(settings.build());
    } catch (IllegalArgumentException e) {
      throw new UsageException("the URL of a node must not contain '?' or '#'");
    }
  }

  public Context context() {
    return context;
  }

  public QueratorClient client() {
    return client;
  }

  /// The timeout of each call.
  public Duration timeout() {
    return timeout;
  }

  /// Tries each node once, until one responds.
  ///
  /// @return the health document, or empty if the response is an error, as from some proxies
  /// @throws CommandFailure if no node responds
  public Optional<String> health() {
    for (int left = context.urls().size() - 1; ; left--) {
      try {
        return Optional.of(client.health());
      } catch (QueratorException e) {
        if (e.code() != QueratorException.NO_ANSWER) {
          return Optional.empty();
        }
        if (left == 0) {
          throw noAnswer(requireNonNullElse(e.getCause(), e));
        }
      }
    }
  }

  /// Returns the body of `GET /cluster`, even if it comes with the status 503 of a starting node.
  public String clusterPage() throws InterruptedException {
    return send(
        "/cluster",
        null,
        (request, answer) -> {
          String body = new String(answer.body(), UTF_8);
          boolean isPage = Json.document(body).filter(page -> page.has("findings")).isPresent();
          return isPage ? body : accepted(request, answer);
        });
  }

  /// Sends a request once, to the first node that accepts a connection.
  ///
  /// @param json the body of a POST, or null for a GET
  /// @throws CommandFailure if the request is rejected or gets no response
  public String send(String path, @Nullable String json) throws InterruptedException {
    return send(path, json, Connection::accepted);
  }

  private String send(
      String path, @Nullable String json, BiFunction<Request, Response, String> read)
      throws InterruptedException {
    try (HttpSender sender = new HttpSender(client.settings().connectTimeout(), tls, null)) {
      for (Iterator<URI> nodes = context.urls().iterator(); ; ) {
        Request request = request(nodes.next(), path, json);
        try {
          return read.apply(request, sender.send(request, new Exchange(timeout)));
        } catch (IOException | TimeoutException e) {
          if (!nodes.hasNext() || !(e instanceof ConnectException)) {
            throw noAnswer(e);
          }
        }
      }
    }
  }

  private Request request(URI node, String path, @Nullable String json) {
    Map<String, String> headers = new HashMap<>(Map.of("User-Agent", "querator"));
    if (context.key() != null) {
      headers.put("Authorization", "Bearer " + context.key().text());
    }
    if (json != null) {
      headers.put("Content-Type", "application/json");
      // Previous release: its nodes hide fields without `fields=all`.
      headers.put("Accept", "application/json;fields=all");
    }
    return Request.to(
        URI.create(node.toString().replaceFirst("/+$", "") + path),
        headers,
        json == null ? null : json.getBytes(UTF_8),
        Long.MAX_VALUE);
  }

  private static String accepted(Request request, Response answer) {
    String body = new String(answer.body(), UTF_8);
    if (answer.status() == ReplyCode.OK.code()) {
      return body;
    }
    JsonNode reply = Json.document(body).orElseGet(Json::object);
    Map<String, String> details = new HashMap<>();
    reply
        .path("details")
        .properties()
        .forEach(detail -> details.put(detail.getKey(), detail.getValue().asText()));
    String foreign =
        request.url() + " answers " + answer.status() + " " + TerminalText.cut(body, 500);
    throw CommandFailure.ofCall(answer.status(), reply.path("message").asText(foreign), details);
  }

  private CommandFailure noAnswer(Throwable cause) {
    String why =
        switch (cause) {
          case ConnectException _ -> "cannot connect; start a node there, or name another by --url";
          case SSLException _ -> cause.getMessage() + "; see --tls-authority and --tls-certificate";
          case TimeoutException _ -> "waited for " + GoDuration.format(timeout);
          default -> requireNonNullElse(cause.getMessage(), cause.toString());
        };
    return new CommandFailure(
        ExitStatus.TRY_AGAIN, "no answer from " + context.urlText() + ": " + why);
  }
}
