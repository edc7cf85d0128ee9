package io.querator.cli.connection;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.ExitStatus;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.TerminalText;
import io.querator.cli.text.UsageException;
import io.querator.client.ClientSettings;
import io.querator.client.GoDuration;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.ReplyCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The nodes of a context: a client of them, and plain HTTP for what the client has no method for.
public final class Connection {
  private final Context context;
  private final Duration timeout;
  private final SSLContext tls;
  private final QueratorClient client;

  Connection(Context context, Duration timeout) {
    this.context = context;
    this.timeout = timeout;
    boolean plain =
        context.tls().equals(Context.NO_FILES)
            && context.urls().stream().allMatch(url -> url.getScheme().equals("http"));
    tls = plain ? NoTls.context() : TlsOptions.load(context.tls());
    ClientSettings.Builder settings =
        ClientSettings.builder(context.urls())
            .tls(tls)
            .callTimeout(timeout)
            .requestTimeout(timeout);
    if (context.key() != null) {
      settings.apiKey(context.key().text());
    }
    try {
      client = new QueratorClient(settings.build());
    } catch (IllegalArgumentException e) {
      throw new UsageException("the URL of a node has no user, password, '?' or '#'");
    }
  }

  /// Makes and drops an HTTP client, which connects to nothing: the next one is made sooner.
  public static void rehearse() {
    HttpClient.newBuilder().sslContext(NoTls.context()).build().shutdownNow();
  }

  public Context context() {
    return context;
  }

  public QueratorClient client() {
    return client;
  }

  /// Asks each node once, until one answers.
  ///
  /// @return its health document; empty if the answer is none, as behind some proxies
  /// @throws CommandFailure if none answers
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

  /// Sends a request once, to the first node that takes a connection.
  ///
  /// @param json the body of a POST; null: a GET
  /// @throws CommandFailure if it is refused, or not answered
  public String send(String path, @Nullable String json) throws InterruptedException {
    try (HttpClient http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build()) {
      for (Iterator<URI> nodes = context.urls().iterator(); ; ) {
        try {
          return accepted(
              http.send(request(nodes.next(), path, json), HttpResponse.BodyHandlers.ofString()));
        } catch (IOException e) {
          if (!nodes.hasNext()
              || !(e instanceof ConnectException || e instanceof HttpConnectTimeoutException)) {
            throw noAnswer(e);
          }
        }
      }
    }
  }

  private HttpRequest request(URI node, String path, @Nullable String json) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(node.toString().replaceFirst("/+$", "") + path))
            .timeout(timeout);
    if (context.key() != null) {
      request.header("Authorization", "Bearer " + context.key().text());
    }
    if (json != null) {
      request
          .header("Content-Type", "application/json")
          .header("Accept", "application/json;fields=all")
          .POST(HttpRequest.BodyPublishers.ofString(json));
    }
    return request.build();
  }

  private static String accepted(HttpResponse<String> answer) {
    if (answer.statusCode() == ReplyCode.OK.code()) {
      return answer.body();
    }
    JsonNode reply = Json.document(answer.body()).orElseGet(Json::object);
    Map<String, String> details = new HashMap<>();
    reply
        .path("details")
        .properties()
        .forEach(detail -> details.put(detail.getKey(), detail.getValue().asText()));
    String foreign =
        answer.uri()
            + " answers "
            + answer.statusCode()
            + " "
            + TerminalText.cut(answer.body(), 500);
    throw CommandFailure.ofCall(
        answer.statusCode(), reply.path("message").asText(foreign), details);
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
