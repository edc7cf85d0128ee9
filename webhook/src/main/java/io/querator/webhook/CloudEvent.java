package io.querator.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.querator.client.work.Item;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// An item as an event of CloudEvents 1.0.
final class CloudEvent {
  static final String STRUCTURED_TYPE = "application/cloudevents+json; charset=utf-8";

  private static final String PREFIX = "ce-";
  private static final String CONTENT_TYPE = "datacontenttype";
  private static final String DATA = "data";

  /// The headers of an item that become attributes.
  private static final Pattern ATTRIBUTE = Pattern.compile("ce-(?!(specversion|data)$)[a-z0-9]+");

  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^/]+/([^;]*\\+)?json\\s*(;.*)?");
  private static final Pattern TEXT_TYPE =
      Pattern.compile("(?i)(text/[^;]+|[^/]+/([^;]*\\+)?xml)(;.*)?");

  private static final Pattern LITERAL = Pattern.compile("true|false|-?(0|[1-9]\\d{0,9})");

  private final List<String> forms;
  private final Map<String, String> attributes = new LinkedHashMap<>();
  private final byte[] data;

  CloudEvent(Item<byte[]> item, String contentType) {
    data = item.payload();
    forms = List.of(item.headers().getOrDefault(EventForm.HEADER, "").split(" ", -1));
    attributes.put("specversion", "1.0");
    attributes.put("id", item.origin());
    attributes.put("source", "/queues/" + URLEncoder.encode(item.queue(), UTF_8));
    attributes.put("type", item.kind().isEmpty() ? "querator.item" : item.kind());
    if (!item.reference().isEmpty()) {
      attributes.put("subject", item.reference());
    }
    if (!was(EventForm.ABSENT, "time")) {
      attributes.put("time", item.createdAt().toString());
    }
    addOriginals(item);
    attributes.put(CONTENT_TYPE, contentType);
    item.headers()
        .forEach((name, value) -> {
          String member = name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
          boolean isAttribute = ATTRIBUTE.matcher(name).matches();
          if ((isAttribute && !value.isEmpty())
              || ((isAttribute || Webhook.isTrace(name)) && was(EventForm.TEXT, member))) {
            attributes.put(member, value);
          }
        });
    if (!Webhook.isMediaType(contentType())) {
      attributes.put(CONTENT_TYPE, contentType);
    }
  }

  /// Adds what stays the same when an item is redriven or replayed. An event that has brought its
  /// own id and time keeps those anyway, and is sent as it was received.
  private void addOriginals(Item<?> item) {
    if (!item.parent().isEmpty() && !overrides(item, "id")) {
      attributes.put("parentid", item.parent());
    }
    if (!was(EventForm.ABSENT, "time") && !overrides(item, "time")) {
      IdTime.of(item.origin()).ifPresent(time -> attributes.put("origintime", time.toString()));
      IdTime.of(item.parent()).ifPresent(time -> attributes.put("parenttime", time.toString()));
    }
  }

  private static boolean overrides(Item<?> item, String attribute) {
    return !item.headers().getOrDefault(PREFIX + attribute, "").isEmpty();
  }

  private boolean was(EventForm form, String member) {
    return forms.contains(form.word(member));
  }

  /// An integer of CloudEvents has 32 bits, and there are no other numbers.
  private static boolean isLiteral(String value) {
    return LITERAL.matcher(value).matches()
        && (Character.isLetter(value.charAt(0))
            || new BigInteger(value).bitLength() < Integer.SIZE);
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

  /// The body of structured mode. Its parts are joined as bytes, because strings would copy a large
  /// payload many times.
  byte[] structured(Predicate<String> isJson) {
    List<byte[]> json = new ArrayList<>();
    attributes.forEach((name, value) -> {
      if (!(name.equals(CONTENT_TYPE) && was(EventForm.ABSENT, name))) {
        write(json, (json.isEmpty() ? "{\"" : ",\"") + name + "\":");
        byte[] text = value.getBytes(UTF_8);
        json.add(was(EventForm.JSON, name) && isLiteral(value) ? text : quote(text));
      }
    });
    if (data.length > 0 || !was(EventForm.ABSENT, DATA)) {
      write(json, ",");
      writeData(json, isJson);
    }
    write(json, "}");
    ByteBuffer body = ByteBuffer.allocate(json.stream().mapToInt(part -> part.length).sum());
    json.forEach(body::put);
    return body.array();
  }

  private void writeData(List<byte[]> json, Predicate<String> isJson) {
    boolean isBinary = was(EventForm.BASE64, DATA);
    boolean mayBeJson = was(EventForm.JSON, DATA) || JSON_TYPE.matcher(contentType()).matches();
    boolean mayBeText = was(EventForm.TEXT, DATA) || TEXT_TYPE.matcher(contentType()).matches();
    if (data.length == 0 && was(EventForm.JSON, DATA)) {
      write(json, "\"data\":null");
    } else if (!isBinary && mayBeJson && Webhook.text(data).filter(isJson).isPresent()) {
      write(json, "\"data\":");
      json.add(data);
    } else if (!isBinary && mayBeText && Webhook.text(data).isPresent()) {
      write(json, "\"data\":");
      json.add(quote(data));
    } else {
      write(json, "\"data_base64\":");
      json.add(quote(Base64.getEncoder().encode(data)));
    }
  }

  private static void write(List<byte[]> json, String text) {
    json.add(text.getBytes(UTF_8));
  }

  /// Converts UTF-8 to a JSON string (RFC 8259 section 7).
  private static byte[] quote(byte[] text) {
    int length = 2;
    for (byte one : text) {
      length += isControl(one) ? 6 : needsBackslash(one) ? 2 : 1;
    }
    ByteBuffer json = ByteBuffer.allocate(length).put((byte) '"');
    for (byte one : text) {
      if (isControl(one)) {
        json.put(("\\u00" + HexFormat.of().toHexDigits(one)).getBytes(UTF_8));
      } else if (needsBackslash(one)) {
        json.put((byte) '\\').put(one);
      } else {
        json.put(one);
      }
    }
    return json.put((byte) '"').array();
  }

  private static boolean isControl(byte one) {
    return one >= 0 && one < ' ';
  }

  private static boolean needsBackslash(byte one) {
    return one == '"' || one == '\\';
  }
}
