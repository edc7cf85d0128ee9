package io.querator.connectors.webhook;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.QueueProduceItem;
import io.querator.storage.state.KeyHash;
import io.querator.webhook.EventForm;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A CloudEvent that an HTTP request has brought, in binary or in structured mode.
///
/// @param attributes by their names, in the form of text
/// @param forms the words of [EventForm] for what only the request shows
record IncomingEvent(Map<String, String> attributes, byte[] data, Set<String> forms) {
  /// More than fit into the headers of an item. It bounds the memory for parsing.
  private static final int MEMBERS_MAX = 2_000;

  private static final String PREFIX = "ce-";
  private static final String CONTENT_TYPE = "datacontenttype";
  private static final Set<String> TRACE = Set.of("traceparent", "tracestate");

  /// The attributes of the specification, which are never empty and always strings.
  private static final Set<String> CORE =
      Set.of("specversion", "id", "source", "type", "subject", "time", "dataschema", CONTENT_TYPE);

  private static final Pattern NAME = Pattern.compile("[a-z0-9]{1,61}");
  private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^/]+/([^;]*\\+)?json\\s*(;.*)?");
  private static final Pattern ESCAPE = Pattern.compile("%([0-9A-Fa-f]{2})");

  /// @throws io.querator.api.ReplyException if it is not a valid event
  IncomingEvent {
    for (String required : List.of("specversion", "id", "source", "type")) {
      if (attributes.getOrDefault(required, "").isEmpty()) {
        throw invalid("'" + required + "' is required");
      }
    }
    if (!"1.0".equals(attributes.get("specversion"))) {
      throw invalid("'specversion' must be '1.0'");
    }
    if (!attributes.keySet().stream().allMatch(name -> NAME.matcher(name).matches())) {
      throw invalid("the name of an attribute has 1 to 61 characters of a-z and 0-9");
    }
  }

  private static ReplyException invalid(String why) {
    return Refusals.invalid("event is invalid; " + why);
  }

  /// @param headers of the request, by their lower-case names
  static IncomingEvent binary(Map<String, String> headers, byte[] body) {
    Map<String, String> attributes = new HashMap<>();
    headers.forEach((name, value) -> {
      if (name.startsWith(PREFIX)) {
        attributes.put(name.substring(PREFIX.length()), decoded(value));
      }
    });
    Optional.ofNullable(headers.get("content-type"))
        .ifPresent(type -> attributes.put(CONTENT_TYPE, type));
    return new IncomingEvent(
        attributes, body, body.length == 0 ? Set.of(EventForm.ABSENT.word("data")) : Set.of());
  }

  /// Removes quoting and percent-encoding, as section 3.1.3.2 of the HTTP binding requires.
  /// Characters that the sender did not percent-encode stay as they are.
  private static String decoded(String value) {
    boolean quoted = value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
    String bare =
        quoted ? value.substring(1, value.length() - 1).replaceAll("\\\\(.)", "$1") : value;
    String bytes =
        ESCAPE
            .matcher(new String(bare.getBytes(UTF_8), ISO_8859_1))
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
    return utf8(bytes.getBytes(ISO_8859_1), "a header");
  }

  private static String utf8(byte[] bytes, String what) {
    ByteString text = ByteString.copyFrom(bytes);
    if (!text.isValidUtf8()) {
      throw invalid(what + " is not UTF-8");
    }
    return text.toStringUtf8();
  }

  /// Reads the JSON format. JSON `data` is kept byte for byte, so that no number loses precision.
  static IncomingEvent structured(byte[] body) {
    String json = utf8(body, "the body");
    Map<String, String> members = new HashMap<>();
    Map<String, JsonToken> tokens = new HashMap<>();
    String rawData = null;
    int count = 0;
    try (JsonParser parser = JsonText.JSON.createParser(json)) {
      parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw invalid("the body must be a JSON object");
      }
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        if (++count > MEMBERS_MAX) {
          throw invalid("it cannot have more than " + MEMBERS_MAX + " attributes");
        }
        JsonToken value = parser.nextToken();
        tokens.put(name, value);
        int start = (int) parser.currentTokenLocation().getCharOffset();
        if (value == JsonToken.VALUE_STRING
            || (value.isScalarValue() && value != JsonToken.VALUE_NULL && !name.equals("data"))) {
          members.put(name, parser.getText());
        } else if (value.isStructStart() && !name.equals("data")) {
          throw invalid("an attribute must be a string, a number or a boolean");
        }
        if (name.equals("data") && value != JsonToken.VALUE_NULL) {
          rawData =
              value.isNumeric()
                  ? parser.getText()
                  : json.substring(
                      start, (int) parser.skipChildren().currentLocation().getCharOffset());
        }
      }
      if (parser.nextToken() != null) {
        throw invalid("the body must be one JSON object");
      }
    } catch (IOException e) {
      throw invalid("the body is not valid JSON, or has a member twice");
    }
    Set<String> forms = forms(tokens, members.get(CONTENT_TYPE));
    byte[] data = takeData(members, rawData);
    return new IncomingEvent(members, data, forms);
  }

  /// @param tokens the first token of each member
  private static Set<String> forms(Map<String, JsonToken> tokens, @Nullable String type) {
    Set<String> forms = new HashSet<>();
    tokens.forEach((name, token) -> {
      if ((token.isBoolean() || token.isNumeric())
          && !CORE.contains(name)
          && !name.equals("data")) {
        forms.add(EventForm.JSON.word(name));
      }
    });
    JsonToken data = tokens.get("data");
    if (tokens.get("data_base64") == JsonToken.VALUE_STRING) {
      forms.add(EventForm.BASE64.word("data"));
    } else if (data == null) {
      forms.add(EventForm.ABSENT.word("data"));
    } else if (data == JsonToken.VALUE_NULL
        || (type != null && !JSON_TYPE.matcher(type).matches())) {
      forms.add((data == JsonToken.VALUE_STRING ? EventForm.TEXT : EventForm.JSON).word("data"));
    }
    if (type == null) {
      forms.add(EventForm.ABSENT.word(CONTENT_TYPE));
    }
    return forms;
  }

  /// Removes the data from `members`, in which `data` is only present if it is a string.
  private static byte[] takeData(Map<String, String> members, @Nullable String rawData) {
    String text = members.remove("data");
    String base64 = members.remove("data_base64");
    if (rawData == null) {
      return base64 == null ? new byte[0] : fromBase64(base64);
    }
    if (base64 != null) {
      throw invalid("give either 'data' or 'data_base64'");
    }
    String type = members.computeIfAbsent(CONTENT_TYPE, _ -> "application/json");
    return (text == null || JSON_TYPE.matcher(type).matches() ? rawData : text).getBytes(UTF_8);
  }

  private static byte[] fromBase64(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw invalid("'data_base64' is not base64");
    }
  }

  QueueProduceItem item() {
    QueueProduceItem.Builder item =
        QueueProduceItem.newBuilder().setBytes(ByteString.copyFrom(data));
    attributes.forEach((name, value) -> {
      switch (name) {
        case "specversion" -> {}
        case "type" -> item.setKind(value);
        case "subject" -> item.setReference(value);
        case CONTENT_TYPE -> item.setEncoding(value);
        case "traceparent", "tracestate" -> item.putHeaders(name, value);
        default -> item.putHeaders(PREFIX + name, value);
      }
    });
    String sentAs = sentAs();
    int bytes =
        item.getHeadersMap().entrySet().stream()
            .mapToInt(header -> Text.utf8Bytes(header.getKey() + header.getValue()))
            .sum();
    // An event whose attributes fill the headers is accepted without these details.
    if (!sentAs.isEmpty()
        && bytes + EventForm.HEADER.length() + sentAs.length() <= Limits.ITEM_HEADERS_BYTES_MAX) {
      item.putHeaders(EventForm.HEADER, sentAs);
    }
    return item.build();
  }

  private String sentAs() {
    Set<String> words = new TreeSet<>(forms);
    if (!attributes.containsKey("time")) {
      words.add(EventForm.ABSENT.word("time"));
    }
    attributes.forEach((name, value) -> {
      if (TRACE.contains(name) || (value.isEmpty() && !CORE.contains(name))) {
        words.add(EventForm.TEXT.word(name));
      }
    });
    return String.join(" ", words);
  }

  /// The same for all events with this source and id. It is a hash, because they may be long.
  String idempotencyKey() {
    String identity = attributes.get("source") + '\0' + attributes.get("id");
    return "cloudevent-"
        + HexFormat.of().formatHex(KeyHash.sha256().digest(identity.getBytes(UTF_8)));
  }
}
