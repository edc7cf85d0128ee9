package io.querator.connectors.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.api.push.PushRoutes.Destination;
import io.querator.client.http.HttpProxy;
import io.querator.client.push.PushUrl;
import io.querator.storage.catalog.PushTarget;
import io.querator.webhook.WebhookAnswer;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Removes secrets, header values and the confidential parts of URLs from a receiver's response.
/// Some servers quote the request in their error pages, which would become part of the item.
final class Redaction {
  /// Shorter values, such as `true` or `v2`, are no credentials, and occur in ordinary text.
  private static final int CHARS_MIN = 8;

  private static final String MARK = "[hidden]";

  /// A segment of a path that looks generated, such as the secret in a URL of Slack or Discord.
  private static final Pattern TOKEN = Pattern.compile("(?=.*[0-9A-Z]).{16,}");

  private final List<String> ofQueue;
  private final boolean hasOwnUrl;

  Redaction(PushTarget target) {
    List<String> values = new ArrayList<>(target.secrets());
    values.addAll(target.headers().values());
    values.addAll(confidentialParts(target.url()));
    target.prefixes().forEach(prefix -> values.addAll(confidentialParts(prefix)));
    ofQueue = List.copyOf(values);
    hasOwnUrl = !target.url().isEmpty();
  }

  /// Returns the texts to hide for a proxy, which may quote its credentials decoded or as they were
  /// sent.
  static List<String> credentials(HttpProxy proxy) {
    String header = proxy.authorization();
    String token = header.substring(header.indexOf(' ') + 1);
    String pair = new String(Base64.getDecoder().decode(token), UTF_8);
    // Without a password, the user name is an API key.
    String secret =
        pair.endsWith(":")
            ? pair.substring(0, pair.length() - 1)
            : pair.substring(pair.indexOf(':') + 1);
    return Stream.of(header, token.replace("=", ""), pair, secret)
        .filter(value -> !value.isBlank())
        .flatMap(Redaction::spellings)
        .distinct()
        .sorted(Comparator.comparingInt(String::length).reversed())
        .toList();
  }

  /// Hides a proxy's [#credentials] in an error. An accepted answer stays as it is: it comes from
  /// the receiver, which never sees them, and its result may contain the same text by chance.
  static WebhookAnswer hideInError(List<String> credentials, WebhookAnswer answer) {
    return answer.meaning() == WebhookAnswer.Meaning.ACCEPTED ? answer : hide(credentials, answer);
  }

  /// Returns a value as it is, and as it appears in a link and in JSON.
  private static Stream<String> spellings(String value) {
    return value.startsWith("/")
        ? Stream.of(value)
        : Stream.of(
            value, URLEncoder.encode(value, UTF_8).replace("+", "%20"), value.replace("/", "\\/"));
  }

  /// The longest come first, because a value may contain a shorter one.
  private static List<String> toHide(List<String> values) {
    return values.stream()
        // The credentials of `Bearer abc` may be quoted without their scheme.
        .flatMap(value -> Stream.of(value, value.substring(value.indexOf(' ') + 1)))
        .map(String::strip)
        .filter(value -> value.length() >= CHARS_MIN)
        .flatMap(Redaction::spellings)
        .distinct()
        .sorted(Comparator.comparingInt(String::length).reversed())
        .toList();
  }

  private static List<String> confidentialParts(String url) {
    String[] parts = url.split("[?&]", -1);
    Stream<String> segments = Stream.of(parts[0].split("/", -1)).skip(3);
    return Stream.concat(
            segments.filter(TOKEN.asMatchPredicate()),
            Stream.of(parts).skip(1).map(part -> part.substring(part.indexOf('=') + 1)))
        .toList();
  }

  /// A long body is cut off, possibly in the middle of a value.
  private static String withoutBeginningOf(String value, String body) {
    for (int length = Math.min(value.length(), body.length()); length >= CHARS_MIN; length--) {
      if (body.regionMatches(body.length() - length, value, 0, length)) {
        return body.substring(0, body.length() - length) + MARK;
      }
    }
    return body;
  }

  WebhookAnswer of(WebhookAnswer answer, Destination destination) {
    if (answer.body().length() < CHARS_MIN) {
      return answer;
    }
    List<String> values = new ArrayList<>(ofQueue);
    values.addAll(destination.headers().values());
    // A result may well contain an ordinary path, or an id from the item's own URL.
    if (answer.meaning() != WebhookAnswer.Meaning.ACCEPTED) {
      PushUrl url = destination.url();
      values.add(url.path());
      values.addAll(confidentialParts(url.origin() + url.target()));
    }
    String body = withoutPath(destination.url().path(), answer.body());
    return hide(toHide(values), new WebhookAnswer(answer.status(), body, answer.retryAfter()));
  }

  /// Hides the path of the queue's own URL, which `queues.info` can hide too, even in a result. A
  /// longer path that begins with it is a link rather than a quotation.
  private String withoutPath(String path, String body) {
    return hasOwnUrl && path.length() >= CHARS_MIN
        ? body.replaceAll(Pattern.quote(path) + "(?![\\w/%~-])", "/" + MARK)
        : body;
  }

  private static WebhookAnswer hide(List<String> hidden, WebhookAnswer answer) {
    return new WebhookAnswer(answer.status(), hide(hidden, answer.body()), answer.retryAfter());
  }

  static String hide(List<String> hidden, String text) {
    String body = text;
    for (String value : hidden) {
      if (value.length() < CHARS_MIN) {
        // A short password may also be a part of ordinary words.
        body = body.replaceAll("(?<!\\p{Alnum})" + Pattern.quote(value) + "(?!\\p{Alnum})", MARK);
      } else {
        body = body.replace(value, value.startsWith("/") ? "/" + MARK : MARK);
      }
    }
    for (String value : hidden) {
      body = withoutBeginningOf(value, body);
    }
    return body;
  }
}
