package io.querator.client.internal.values;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;

/// Reads the payloads of a batch as [JsonValues#readPayload] does, but with one parser, because
/// creating a parser costs as much as reading a small object. Used by one thread. It holds only
/// memory.
///
/// The parser's input ends where the current payload ends, so a payload cannot affect another one.
/// Whatever is not exactly one readable object with known fields is left to that method.
final class JsonSeries<T> {
  private static final OutputStream DISCARD = OutputStream.nullOutputStream();

  private final Class<T> type;
  private final Input input = new Input();

  /// Null before the first payload, and after one that has left the parser in an unknown state.
  private @Nullable Reading idle;

  private record Reading(ObjectReader reader, JsonParser parser, JsonFields.Unknown unknown) {}

  private static final class Input extends ByteArrayInputStream {
    Input() {
      super(new byte[0]);
    }

    void replace(byte[] payload) {
      buf = payload;
      pos = 0;
      count = payload.length;
    }

    boolean isUsedUp() {
      return pos == count;
    }
  }

  JsonSeries(Class<T> type) {
    this.type = type;
  }

  T read(byte[] payload, Consumer<String> onUnknownField) throws ReflectiveOperationException {
    boolean isObject =
        payload.length > 0 && payload[0] == '{' && payload[payload.length - 1] == '}';
    T value = isObject ? readObject(payload) : null;
    if (value == null) {
      return JsonValues.DEFAULT.readPayload(payload, type, onUnknownField);
    }
    JsonValues.DEFAULT.checkHasFields(payload, type, value);
    return value;
  }

  /// Returns null if the payload has to be read by a parser of its own.
  private @Nullable T readObject(byte[] payload) {
    input.replace(payload);
    Reading reading = idle;
    idle = null;
    try {
      reading = reading == null ? begin() : reading;
      JsonParser parser = reading.parser();
      T value = reading.reader().readValue(new Json.ExactIntegers(parser));
      if (!reading.unknown().isEmpty()
          || !parser.streamReadContext().inRoot()
          || !input.isUsedUp()
          || parser.releaseBuffered(DISCARD) != 0) {
        return null;
      }
      idle = reading;
      return value;
    } catch (RuntimeException e) {
      // The position in this error would count the earlier payloads too.
      return null;
    }
  }

  private Reading begin() {
    JsonFields.Unknown unknown = JsonValues.DEFAULT.fields.new Unknown();
    ObjectReader reader =
        Json.MAPPER
            .readerFor(type)
            .withHandler(unknown)
            .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    return new Reading(reader, reader.createParser(input), unknown);
  }
}
