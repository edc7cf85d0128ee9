package io.querator.api.push;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.field.Durations;
import io.querator.client.Limits;
import io.querator.client.RefusalCode;
import io.querator.client.Text;
import io.querator.client.http.Origin;
import io.querator.client.http.Request;
import io.querator.client.message.Push;
import io.querator.client.push.PushFormat;
import io.querator.client.push.PushUrl;
import io.querator.client.push.WebhookSecret;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Validates the request of `push.put`. No error message quotes a secret or a header.
public record PushChecks(AllowedAddresses allowed) {
  public static final int PREFIXES_MAX = 20;
  public static final int SECRETS_MAX = 2;
  public static final int IN_FLIGHT_MAX = 1000;
  private static final int IN_FLIGHT_FOR_URL = 32;
  private static final int IN_FLIGHT_FOR_PREFIXES = 256;
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);
  private static final Duration TIMEOUT_MAX = Duration.ofMinutes(15);
  private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(30);

  /// The headers that the node or HTTP itself sets.
  private static final Pattern RESERVED =
      Pattern.compile(
          "(webhook|querator|ce|proxy|content)-.*|user-agent|traceparent|tracestate|host|connection"
              + "|keep-alive|te|trailer|transfer-encoding|upgrade|expect|push-url|push-keys");

  /// @param generated the secret to use if neither the request nor the queue has one
  /// @throws io.querator.api.ReplyException if the request is invalid for this queue
  PushTarget target(Push given, QueueDefinition queue, String generated) {
    if (queue.keeping().topic()) {
      throw Refusals.invalid(
          "queue_name is invalid; a topic cannot be pushed, push a queue that subscribes to it");
    }
    if (!queue.keeping().failureHandlers().isEmpty()) {
      throw Refusals.invalid(
          "queue_name is invalid; a pushed queue cannot have failure_handlers, remove them first");
    }
    return target(given, queue.push() == null ? List.of(generated) : queue.push().secrets());
  }

  /// @param absentSecrets the secrets to use if the request has none
  /// @throws io.querator.api.ReplyException if the request is invalid
  PushTarget target(Push given, List<String> absentSecrets) {
    if (allowed.isNone()) {
      throw Refusals.invalid("push is invalid; see push.allow");
    }
    boolean hasUrl = !given.getUrl().isEmpty();
    if (hasUrl == (given.getPrefixesCount() > 0)) {
      throw Refusals.invalid("url is invalid; give either 'url' or 'prefixes'");
    }
    if (given.getUrl().endsWith(PushDefinitions.HIDDEN_QUERY)) {
      throw Refusals.invalid("url is invalid; give its real query, which responses do not show");
    }
    if (hasUrl) {
      checkHeaders(given.getHeadersMap(), url("url", given.getUrl()).origin());
    } else {
      checkPrefixes(given);
    }
    return new PushTarget(
        given.getUrl(),
        given.getPrefixesList(),
        given.getSecretsCount() == 0 ? absentSecrets : secrets(given.getSecretsList()),
        given.getHeadersMap(),
        timeout(given.getTimeout()),
        inFlight(given.getInFlight(), hasUrl ? IN_FLIGHT_FOR_URL : IN_FLIGHT_FOR_PREFIXES),
        given.getFormat().isEmpty()
            ? PushFormat.PLAIN.text()
            : parsed("format", () -> PushFormat.parse(given.getFormat())).text());
  }

  private void checkPrefixes(Push given) {
    if (given.getPrefixesCount() > PREFIXES_MAX) {
      throw Refusals.invalid("prefixes is invalid; at most 20 are allowed");
    }
    if (given.getHeadersCount() > 0) {
      throw Refusals.invalidField(
          "headers is invalid; they are only allowed together with 'url'",
          "headers",
          "with 'prefixes', give each item a header such as 'push-header-authorization'");
    }
    for (String prefix : given.getPrefixesList()) {
      if (prefix.equals(PushRoutes.ANY_HOST)) {
        if (allowed.publicOnly().isNone()) {
          throw notAllowed("prefixes", prefix);
        }
      } else if (!url("prefixes", prefix).query().isEmpty()) {
        throw Refusals.invalid("prefixes is invalid; a prefix must not contain a query");
      }
    }
  }

  /// A host name is not resolved here, because its addresses are checked for each connection.
  private PushUrl url(String field, String text) {
    PushUrl url = parsed(field, () -> PushUrl.parse(text));
    if (url.path().equals(PushDefinitions.HIDDEN_PATH)) {
      throw Refusals.invalid(field + " is invalid; give its real path instead of '/...'");
    }
    String host = url.origin().host();
    if (allowed.refusesHost(host)) {
      throw notAllowed(field, host);
    }
    return url;
  }

  private static ReplyException notAllowed(String field, String address) {
    return Refusals.invalid(
        RefusalCode.ADDRESS_REFUSED,
        field + " is invalid; '" + address + "' is not allowed, see push.allow");
  }

  private static List<String> secrets(List<String> given) {
    if (given.size() > SECRETS_MAX) {
      throw Refusals.invalid("secrets is invalid; give one, or two during a rotation");
    }
    return given.stream()
        .map(one -> parsed("secrets", () -> WebhookSecret.parse(one)).text())
        .toList();
  }

  static void checkHeaders(Map<String, String> headers, Origin origin) {
    Set<String> names = new HashSet<>();
    int bytes = 0;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      if (RESERVED.matcher(name).matches() || !names.add(name)) {
        throw Refusals.invalid(
            "headers is invalid; a name is given twice, or is one that the node sets, such as 'Content-Type' or 'webhook-id'");
      }
      bytes += Text.utf8Bytes(header.getKey() + header.getValue());
    }
    if (bytes > Limits.ITEM_HEADERS_BYTES_MAX) {
      throw Refusals.invalid("headers is invalid; cannot be greater than '4096' bytes");
    }
    try {
      var _ = new Request(origin, "/", headers, new byte[0], 0).requireNoControls();
    } catch (IllegalArgumentException e) {
      throw Refusals.invalid(
          "headers is invalid; a name must be an HTTP token, and a value one line of ISO 8859-1 text");
    }
  }

  private static Duration timeout(String text) {
    Duration timeout =
        text.isEmpty() ? TIMEOUT_DEFAULT : Durations.parse("timeout", text, "30s or 5m");
    if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw Refusals.invalid("timeout is invalid; must be between '1s' and '15m'");
    }
    return timeout.truncatedTo(ChronoUnit.MICROS);
  }

  private static int inFlight(int given, int absent) {
    if (given < 0 || given > IN_FLIGHT_MAX) {
      throw Refusals.invalid("in_flight is invalid; must be between 1 and 1000");
    }
    return given == 0 ? absent : given;
  }

  private static <T> T parsed(String field, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw Refusals.invalid(field + " is invalid; " + e.getMessage());
    }
  }
}
