package io.querator.api.checkpoint;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.querator.api.Texts;
import io.querator.client.Text;
import io.querator.client.message.Checkpoint;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;

/// A checkpoint in which an SDK records why an attempt has ended. The node reads these records only
/// to explain jobs. Any worker can write them, so a malformed record is ignored, and texts are cut.
public sealed interface SdkRecord {
  /// The last error of a step. Texts that the worker has not stored are empty.
  ///
  /// @param count the errors that count towards the step's `attempts`; 0 if it has no such limit
  /// @param continued whether the handler has tried to continue after the error
  /// @param givesBack whether the worker releases the job for the step's next attempt
  record StepError(
      String step,
      int count,
      String error,
      Response response,
      String rejection,
      boolean continued,
      boolean givesBack)
      implements SdkRecord {}

  /// What another system has answered to a failed step.
  record Response(String status, String code, String body) {
    public static final Response NONE = new Response("", "", "");
  }

  /// A worker has given the job back, because its code cannot read the payload or a stored value.
  ///
  /// @param since when that first happened, by a worker's clock
  record Unreadable(String reason, Instant since) implements SdkRecord {}

  /// A worker has withdrawn an [Unreadable].
  record Readable() implements SdkRecord {}

  /// The handler has continued without reaching these stored steps.
  record Unreached(String steps) implements SdkRecord {}

  static Optional<SdkRecord> of(Checkpoint checkpoint) {
    return checkpoint.getSignal() ? Optional.empty() : Parser.parse(checkpoint);
  }

  /// Returns a checkpoint's name without the prefix of its loop's round.
  static String nameInRound(Checkpoint checkpoint) {
    String name = checkpoint.getName();
    if (!checkpoint.getLoop().startsWith(Parser.LOOP)) {
      return name;
    }
    String loop = checkpoint.getLoop().substring(Parser.LOOP.length());
    String prefix = "querator:round:" + loop + "/" + checkpoint.getRound() + "/";
    return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
  }

  /// Returns an error without its stack trace.
  static String firstLine(String text) {
    return text.strip().lines().findFirst().orElse("");
  }

  /// Cuts a text as those of the records are cut.
  static String brief(String text) {
    return Text.utf8Bytes(text) <= Parser.TEXT_BYTES_MAX
        ? text
        : Texts.beginning(text, Parser.TEXT_BYTES_MAX) + "…";
  }

  /// Reads the JSON of the records.
  final class Parser {
    private static final String LOOP = "querator:loop:";
    private static final String ATTEMPTS = "querator:attempts:";
    private static final String UNREADABLE = "querator:unreadable";
    private static final String UNREACHED = "querator:unreached";
    private static final int TEXT_BYTES_MAX = 500;
    private static final Set<String> KEYS =
        Set.of(
            "count",
            "error",
            "rejection",
            "continued",
            "type",
            "status",
            "code",
            "body",
            "reason",
            "since");
    private static final JsonFactory JSON =
        JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

    private Parser() {}

    private static Optional<SdkRecord> parse(Checkpoint checkpoint) {
      String name = nameInRound(checkpoint);
      try {
        if (name.startsWith(ATTEMPTS)) {
          return Optional.of(stepError(name.substring(ATTEMPTS.length()), fields(checkpoint)));
        }
        if (name.equals(UNREACHED)) {
          return unreached(checkpoint);
        }
        return name.equals(UNREADABLE)
            ? Optional.of(unreadable(fields(checkpoint)))
            : Optional.empty();
      } catch (IOException | NumberFormatException | DateTimeParseException _) {
        return Optional.empty(); // No SDK has written this value.
      }
    }

    private static Optional<SdkRecord> unreached(Checkpoint checkpoint) throws IOException {
      StringJoiner steps = new StringJoiner(", ");
      try (JsonParser json = JSON.createParser(checkpoint.getValue())) {
        if (json.nextToken() == JsonToken.START_OBJECT
            && "steps".equals(json.nextFieldName())
            && json.nextToken() == JsonToken.START_ARRAY) {
          while (json.nextToken() == JsonToken.VALUE_STRING) {
            steps.add("'" + json.getText() + "'");
          }
        }
      }
      return steps.length() == 0
          ? Optional.empty()
          : Optional.of(new Unreached(brief(steps.toString())));
    }

    private static SdkRecord unreadable(Map<String, String> fields) {
      String reason = fields.get("reason");
      return reason == null
          ? new Readable()
          : new Unreadable(reason, Instant.parse(fields.getOrDefault("since", "")));
    }

    private static StepError stepError(String step, Map<String, String> fields) {
      int count = Integer.parseInt(fields.getOrDefault("count", ""));
      String rejection = fields.getOrDefault("rejection", "");
      return new StepError(
          step,
          count,
          fields.getOrDefault("error", ""),
          new Response(
              fields.getOrDefault("failure.status", ""),
              fields.getOrDefault("failure.code", ""),
              fields.getOrDefault("failure.body", "")),
          rejection,
          "true".equals(fields.get("continued")),
          // In a record without `failure`, the error has failed the job's attempt instead.
          count > 0 && rejection.isEmpty() && fields.containsKey("failure.type"));
    }

    /// Returns the known scalars by their paths, such as `failure.status`.
    private static Map<String, String> fields(Checkpoint checkpoint) throws IOException {
      Map<String, String> fields = new HashMap<>();
      try (JsonParser json = JSON.createParser(checkpoint.getValue())) {
        if (json.nextToken() == JsonToken.START_OBJECT) {
          readObject(json, "", fields);
        }
      }
      return fields;
    }

    private static void readObject(JsonParser json, String prefix, Map<String, String> fields)
        throws IOException {
      for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
        JsonToken value = json.nextToken();
        if (value == JsonToken.START_OBJECT && prefix.isEmpty() && key.equals("failure")) {
          readObject(json, "failure.", fields);
        } else if (value.isScalarValue() && value != JsonToken.VALUE_NULL && KEYS.contains(key)) {
          fields.put(prefix + key, brief(json.getText()));
        } else {
          json.skipChildren();
        }
      }
    }
  }
}
