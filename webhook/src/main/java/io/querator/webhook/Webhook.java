package io.querator.webhook;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.querator.client.Limits;
import io.querator.client.http.Origin;
import io.querator.client.http.Request;
import io.querator.client.push.PushFormat;
import io.querator.client.push.PushHeaders;
import io.querator.client.push.WebhookSecret;
import io.querator.client.work.Item;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Builds the POST request for an item, and signs it as Standard Webhooks 1.0 specifies.
/// [#toString] hides the headers, which may hold credentials.
///
/// @param headers are sent with every request
/// @param describesItem whether requests have the headers `Querator-Item-…`, `Querator-Header-…`
///   and the trace context. They are left out for receivers outside the sender's organization
/// @param isJson whether a text is one JSON value. The caller supplies it, because applications and
///   nodes have different JSON libraries
public record Webhook(
    PushFormat format,
    Map<String, String> headers,
    boolean describesItem,
    Predicate<String> isJson) {
  private static final String CONTENT_TYPE = "Content-Type";
  private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w.+-]+/[\\w.+-]+( *;[ -~]*)?");
  private static final Pattern JSON_CONTAINER = Pattern.compile("\\s*[\\[{]");

  public Webhook {
    headers = Map.copyOf(headers);
  }

  /// Returns a webhook that also sends these headers.
  public Webhook with(Map<String, String> more) {
    if (more.isEmpty()) {
      return this;
    }
    Map<String, String> all = new HashMap<>(headers);
    all.putAll(more);
    return new Webhook(format, all, describesItem, isJson);
  }

  /// @param target the percent-encoded path and query
  /// @param secrets each one signs the request; without any, it has no signature
  public Request request(
      Item<byte[]> item, Origin origin, String target, List<WebhookSecret> secrets) {
    Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    all.putAll(headers);
    String contentType = all.computeIfAbsent(CONTENT_TYPE, absent -> contentType(item));
    if (describesItem) {
      describe(item, all);
    }
    byte[] body = item.payload();
    if (format == PushFormat.CLOUDEVENTS) {
      all.putAll(new CloudEvent(item, contentType).binaryHeaders());
    } else if (format == PushFormat.CLOUDEVENTS_JSON) {
      body = new CloudEvent(item, contentType).structured(isJson);
      all.put(CONTENT_TYPE, CloudEvent.STRUCTURED_TYPE);
    }
    sign(item.origin(), body, secrets, all);
    return new Request(origin, target, all, body, Limits.ITEM_ERROR_BYTES_MAX);
  }

  /// An item's headers get a prefix, so that a producer cannot set `Authorization` or `Cookie`.
  private static void describe(Item<?> item, Map<String, String> all) {
    ItemFacts.of(item)
        .forEach((name, value) -> all.put("querator-" + name, HeaderText.encode(value, "")));
    item.headers()
        .forEach((name, value) -> {
          if (!name.equals(PushHeaders.URL)
              && !name.equals(PushHeaders.KEYS)
              && !name.startsWith(PushHeaders.PREFIX)) {
            all.put(isTrace(name) ? name : "querator-header-" + name, HeaderText.encode(value, ""));
          }
        });
  }

  private static void sign(
      String id, byte[] body, List<WebhookSecret> secrets, Map<String, String> all) {
    long now = Instant.now().getEpochSecond();
    all.put("webhook-id", id);
    all.put("webhook-timestamp", Long.toString(now));
    if (!secrets.isEmpty()) {
      StringJoiner signatures = new StringJoiner(" ");
      secrets.forEach(secret -> signatures.add(secret.sign(id, now, body)));
      all.put("webhook-signature", signatures.toString());
    }
  }

  private String contentType(Item<byte[]> item) {
    if (isMediaType(item.encoding())) {
      return item.encoding();
    }
    return text(item.payload())
        .map(text ->
            JSON_CONTAINER.matcher(text).lookingAt() && isJson.test(text)
                ? "application/json"
                : "text/plain; charset=utf-8")
        .orElse("application/octet-stream");
  }

  static boolean isTrace(String header) {
    return header.equals("traceparent") || header.equals("tracestate");
  }

  static boolean isMediaType(String text) {
    return MEDIA_TYPE.matcher(text).matches();
  }

  /// Returns empty if the bytes are not UTF-8.
  static Optional<String> text(byte[] bytes) {
    return Optional.of(UnsafeByteOperations.unsafeWrap(bytes))
        .filter(ByteString::isValidUtf8)
        .map(ByteString::toStringUtf8);
  }

  @Override
  public String toString() {
    return "Webhook[" + format + "]";
  }
}
