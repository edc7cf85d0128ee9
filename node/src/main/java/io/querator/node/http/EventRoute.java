package io.querator.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.querator.api.Api;
import io.querator.api.Caller;
import io.querator.api.Refusals;
import io.querator.api.codec.Encoded;
import io.querator.client.BodyLimit;
import io.querator.client.message.Reply;
import io.querator.connectors.webhook.EventIntake;
import java.net.URLDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Passes CloudEvents to the [EventIntake], and sends its replies with their own HTTP statuses. It
/// also implements sections 3 and 4 of "HTTP 1.1 Web Hooks for Event Delivery", which Azure Event
/// Grid follows.
final class EventRoute {
  private static final String AUTHORIZATION = "Authorization";
  private static final Pattern ACCESS_TOKEN = Pattern.compile("(?:^|&)access_token=([^&]*)");

  private EventRoute() {}

  /// Whether a sender asks for permission to send events. A browser's preflight lacks this header.
  static boolean isValidation(Exchange exchange) {
    return exchange.has(Method.OPTIONS) && exchange.value("WebHook-Request-Origin").isPresent();
  }

  /// Agrees without an API key, because the response grants nothing and is the same for all queues.
  static Answer validation() {
    return Answer.of(
        200,
        "text/plain",
        new Encoded(new byte[0], 0),
        Map.of(
            "WebHook-Allowed-Origin", "*", "WebHook-Allowed-Rate", "*", "Allow", "POST, OPTIONS"));
  }

  /// Also accepts the API key as the parameter `access_token`. A sender with a valid key may have
  /// any `Origin`, because a page of another site cannot know a key.
  static Caller authenticate(Exchange exchange, Authenticator keys, SiteRules sites) {
    Optional<String> given = exchange.value(AUTHORIZATION).or(() -> accessToken(exchange.query()));
    Caller caller =
        keys.authenticate(
            name -> name.equalsIgnoreCase(AUTHORIZATION) ? given : exchange.value(name));
    boolean hasValidKey =
        given.filter(value -> !value.strip().equalsIgnoreCase("Bearer")).isPresent()
            && caller.refusal() == null
            && !caller.equals(Caller.ANYONE);
    if (!hasValidKey) {
      sites.checkSite(exchange);
    }
    return caller;
  }

  private static Optional<String> accessToken(String query) {
    try {
      return ACCESS_TOKEN
          .matcher(query)
          .results()
          .findFirst()
          .map(token -> "Bearer " + URLDecoder.decode(token.group(1).replace("+", "%2B"), UTF_8));
    } catch (IllegalArgumentException e) {
      throw Refusals.invalid("access_token is invalid; it must be a percent-encoded API key");
    }
  }

  static Answer answer(Api api, Exchange exchange, BodyLimit limit) {
    Supplier<Body> body = exchange.expectBody(limit);
    Supplier<byte[]> reader = () -> body.get().exactBytes();
    return answer(
        new EventIntake(api)
            .accept(exchange.path(), exchange.allHeaders(), reader, exchange.context()));
  }

  static Answer answer(Reply reply) {
    Status status = Status.create(reply.getCode());
    Answer answer = Answer.reply(status, reply);
    if (status.code() == Status.SERVICE_UNAVAILABLE_503.code()) {
      return new Answer(
          status,
          answer.contentType(),
          answer.body(),
          List.of(HeaderValues.create(HeaderNames.RETRY_AFTER, "1")));
    }
    return status.code() == Status.ACCEPTED_202.code()
        ? new Answer(status, answer.contentType(), new Encoded(new byte[0], 0), List.of())
        : answer;
  }
}
