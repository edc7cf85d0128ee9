package io.querator.storage.encoding;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The rules by which records are stored as JSON, so that older and newer versions can read them:
///
/// - Names are in snake case. Instants and durations are numbers of microseconds.
/// - A value that is 0, false, empty or null is not written. A missing number, duration, string,
///   list or map is read as 0 or empty, and a missing instant or record is read as null.
/// - Unknown fields are ignored.
public final class StoredJson {
  static final ObjectMapper MAPPER = mapper();

  private StoredJson() {}

  public static byte[] write(Record value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + value.getClass().getName() + " as JSON", e);
    }
  }

  /// @throws StorageException.Corrupt if `json` is not such a record
  public static <T extends Record> T read(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw new StorageException.Corrupt("stored JSON is not a valid " + type.getName(), e);
    }
  }

  /// Returns a parser that reads records by these rules.
  public static JsonParser parser(byte[] json) throws IOException {
    return MAPPER.getFactory().createParser(json);
  }

  /// Returns a generator that writes records by these rules.
  public static JsonGenerator generator(OutputStream out) throws IOException {
    return MAPPER.getFactory().createGenerator(out);
  }

  private static ObjectMapper mapper() {
    SimpleModule times = new SimpleModule();
    addMicros(times, Instant.class, Micros::of, Micros::instant, null);
    addMicros(times, Duration.class, Micros::of, Micros::duration, Duration.ZERO);
    JsonMapper.Builder builder =
        JsonMapper.builder()
            .addModule(times)
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .defaultPropertyInclusion(
                JsonInclude.Value.construct(Include.NON_DEFAULT, Include.ALWAYS))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    for (Class<?> type : List.of(String.class, List.class, Map.class)) {
      builder.withConfigOverride(
          type, rule -> rule.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)));
    }
    return builder.build();
  }

  /// @param absent the value that is not written, and that a missing field is read as
  private static <T> void addMicros(
      SimpleModule module,
      Class<T> type,
      ToLongFunction<T> toMicros,
      LongFunction<T> fromMicros,
      @Nullable T absent) {
    module.addSerializer(
        type,
        new JsonSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator json, SerializerProvider provider)
              throws IOException {
            json.writeNumber(toMicros.applyAsLong(value));
          }

          @Override
          public boolean isEmpty(SerializerProvider provider, T value) {
            return value.equals(absent);
          }
        });
    module.addDeserializer(
        type,
        new JsonDeserializer<T>() {
          @Override
          public T deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return fromMicros.apply(json.getLongValue());
          }

          @Override
          public @Nullable T getNullValue(DeserializationContext context) {
            return absent;
          }
        });
  }
}
