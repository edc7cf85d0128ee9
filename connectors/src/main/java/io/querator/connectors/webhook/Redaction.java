package io.querator.connectors.webhook;

import io.querator.client.push.WebhookAnswer;
import io.querator.storage.catalog.PushTarget;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Removes a queue's secrets, header values and query values from what a receiver has responded.
/// Some servers quote the request in their error pages, which would become part of the item.
final class Redaction {
  /// Shorter values, such as `true` or `v2`, are no credentials, and occur in ordinary text.
  private static final int CHARS_MIN = 8;

  private static final String MARK = "[hidden]";

  /// The longest come first, because a value may contain a shorter one.
  private final List<String> hidden;

  Redaction(PushTarget target) {
    hidden =
        Stream.of(target.secrets(), target.headers().values(), queryValues(target.url()))
            .flatMap(Collection::stream)
            // The credentials of `Bearer abc` may be quoted without their scheme.
            .flatMap(value -> Stream.of(value, value.substring(value.indexOf(' ') + 1)))
            .map(String::strip)
            .filter(value -> value.length() >= CHARS_MIN)
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  private static List<String> queryValues(String url) {
    return Stream.of(url.split("[?&]", -1))
        .skip(1)
        .map(part -> part.substring(part.indexOf('=') + 1))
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

  WebhookAnswer of(WebhookAnswer answer) {
    String body = answer.body();
    for (String value : hidden) {
      body = body.replace(value, MARK);
    }
    for (String value : hidden) {
      body = withoutBeginningOf(value, body);
    }
    return new WebhookAnswer(answer.status(), body, answer.retryAfter());
  }
}
