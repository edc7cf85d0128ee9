package io.querator.client.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.client.work.Item;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// An item as an event of CloudEvents 1.0.
final class CloudEvent {
  static final String STRUCTURED_TYPE = "application/cloudevents+json; charset=utf-8";

  private static final String PREFIX = "ce-";
  private static final String CONTENT_TYPE = "datacontenttype";

  /// The headers of an item that become attributes.
  private static final Pattern ATTRIBUTE = Pattern.compile("ce-(?!(specversion|data)$)[a-z0-9]+");

  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^/]+/([^;]*\\+)?json(;.*)?");
  private static final Pattern TEXT_TYPE =
      Pattern.compile("(?i)(text/[^;]+|[^/]+/([^;]*\\+)?xml)(;.*)?");

  private final Map<String, String> attributes = new LinkedHashMap<>();
  private final byte[] data;

  CloudEvent(Item<byte[]> item, String contentType) {
    data = item.payload();
    attributes.put("specversion", "1.0");
    attributes.put("id", item.origin());
    attributes.put("source", "/queues/" + URLEncoder.encode(item.queue(), UTF_8));
    attributes.put("type", item.kind().isEmpty() ? "querator.item" : item.kind());
    if (!item.reference().isEmpty()) {
      attributes.put("subject", item.reference());
    }
    attributes.put("time", item.createdAt().toString());
    attributes.put(CONTENT_TYPE, contentType);
    item.headers()
        .forEach((name, value) -> {
          if (ATTRIBUTE.matcher(name).matches() && !value.isEmpty()) {
            attributes.put(name.substring(PREFIX.length()), value);
          }
        });
    if (!Webhook.isMediaType(contentType())) {
      attributes.put(CONTENT_TYPE, contentType);
    }
  }

  private String contentType() {
    return requireNonNull(attributes.get(CONTENT_TYPE));
  }

  /// The headers of binary mode, encoded as section 3.1.3.2 of the HTTP binding requires.
  Map<String, String> binaryHeaders() {
    Map<String, String> headers = new HashMap<>();
    attributes.forEach(
        (name, value) -> headers.put(PREFIX + name, HeaderText.encode(value, " \"")));
    headers.remove(PREFIX + CONTENT_TYPE);
    headers.put("Content-Type", contentType());
    return headers;
  }

  /// The body of structured mode.
  byte[] structured(Predicate<String> isJson) {
    StringBuilder json = new StringBuilder("{");
    attributes.forEach((name, value) -> json.append(quote(name) + ":" + quote(value) + ","));
    return json.append(dataMember(isJson)).append('}').toString().getBytes(UTF_8);
  }

  private String dataMember(Predicate<String> isJson) {
    Optional<String> text = Webhook.text(data);
    if (JSON_TYPE.matcher(contentType()).matches() && text.filter(isJson).isPresent()) {
      return "\"data\":" + text.get();
    }
    if (TEXT_TYPE.matcher(contentType()).matches() && text.isPresent()) {
      return "\"data\":" + quote(text.get());
    }
    return "\"data_base64\":" + quote(Base64.getEncoder().encodeToString(data));
  }

  /// Writes a JSON string (RFC 8259 section 7).
  private static String quote(String text) {
    StringBuilder json = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ') {
        json.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        json.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    return json.append('"').toString();
  }
}
