package io.querator.cli.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Shell;
import io.querator.client.Limits;
import io.querator.client.http.Exchange;
import io.querator.client.http.HttpSender;
import io.querator.client.http.Request;
import io.querator.client.http.Response;
import io.querator.client.push.PushFormat;
import io.querator.client.push.WebhookSecret;
import io.querator.client.work.Item;
import io.querator.webhook.Webhook;
import io.querator.webhook.WebhookAnswer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLHandshakeException;

/// Sends each item to a web server.
final class Hook implements Job {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /// The delay between attempts to connect to a server that is down.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// Requests need no timeout, because the worker interrupts a job that runs too long.
  private static final Duration NO_TIMEOUT = Limits.DELAY_MAX;

  private final HttpSender sender = new HttpSender(CONNECT_TIMEOUT, null, null);
  private final Request template;
  private final Webhook webhook;
  private final List<WebhookSecret> secrets;
  private final boolean setsResult;
  private final Output output;
  private final Future<Void> stopped;
  private final AtomicBoolean away = new AtomicBoolean();

  /// @param template has the URL, the user's headers, and how much of a response is read
  /// @param setsResult whether the body of a successful response becomes the item's result
  Hook(
      Request template,
      PushFormat format,
      List<WebhookSecret> secrets,
      boolean setsResult,
      Output output,
      Future<Void> stopped) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(template.headers());
    headers.putIfAbsent("User-Agent", "querator");
    this.webhook = new Webhook(format, headers, true, Hook::isJson);
    this.secrets = secrets;
    this.setsResult = setsResult;
    this.template = template;
    this.output = output;
    this.stopped = stopped;
  }

  @Override
  public Verdict run(Item<byte[]> item, Consumer<String> printed) throws InterruptedException {
    Exchange exchange = new Exchange(NO_TIMEOUT);
    try {
      Response answer = sender.send(request(item), exchange);
      if (away.getAndSet(false)) {
        output.note(template.origin().authority() + " answers again");
      }
      printed.accept(new String(answer.body(), UTF_8));
      Verdict verdict = verdict(WebhookAnswer.of(answer, Instant.now()));
      return setsResult && verdict instanceof Verdict.Done ? setResult(answer, item) : verdict;
    } catch (IOException | TimeoutException e) {
      if (exchange.wasSent() && !(e instanceof SSLHandshakeException)) {
        return new Verdict.Failed("no answer: " + e.getMessage());
      }
      if (!away.getAndSet(true)) {
        output.note(
            "cannot connect to "
                + template.origin().authority()
                + (e.getMessage() == null ? "" : ": " + e.getMessage())
                + "; items wait");
      }
      Shell.endsWithin(stopped, PAUSE);
      return new Verdict.Untried();
    }
  }

  private Request request(Item<byte[]> item) {
    Request request = webhook.request(item, template.origin(), template.target(), secrets);
    return new Request(
        request.origin(),
        request.target(),
        request.headers(),
        requireNonNull(request.body()),
        template.responseBytesMax());
  }

  private static Verdict setResult(Response answer, Item<?> item) {
    if (answer.truncated()) {
      return new Verdict.Failed("the response is larger than the 64 KiB that a result can have");
    }
    try {
      item.setResultText(UTF_8.newDecoder().decode(ByteBuffer.wrap(answer.body())).toString());
      return new Verdict.Done();
    } catch (CharacterCodingException | IllegalArgumentException e) {
      return new Verdict.Failed(
          "the response cannot be a result, because it is not UTF-8 text without NUL");
    }
  }

  private static boolean isJson(String text) {
    try {
      return !Json.parse(text).isMissingNode();
    } catch (IOException e) {
      return false;
    }
  }

  private static Verdict verdict(WebhookAnswer answer) {
    return switch (answer.meaning()) {
      case ACCEPTED -> new Verdict.Done();
      case REJECTED -> new Verdict.Dead(answer.error());
      case BUSY -> new Verdict.Later(answer.error(), answer.retryAfter());
      case FAILED -> new Verdict.Failed(answer.error());
    };
  }

  @Override
  public void close() {
    sender.close();
  }
}
