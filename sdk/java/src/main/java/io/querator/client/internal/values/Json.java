package io.querator.client.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.querator.client.internal.steps.FailedSteps;
import io.querator.client.internal.steps.StepFutures;
import io.querator.client.work.Codec;
import io.querator.client.work.StepFailure;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/// Reads and writes JSON, and refuses the cases in which Jackson would silently lose data.
///
/// The SDK's own records always use this class, and the values of tasks use [JsonValues]. Only the
/// classes named `Json…` need Jackson, so programs without JSON payloads may exclude it.
public final class Json {
  public static final JsonMapper MAPPER =
      withChecks(JsonMapper.builder())
          .addModule(new JsonFlags())
          .addMixIn(FailedSteps.Tally.class, WithoutNulls.class)
          .addMixIn(StepFailure.class, WithoutNulls.class)
          .build();

  private Json() {}

  static JsonMapper.Builder withChecks(JsonMapper.Builder mapper) {
    return mapper
        .addModule(
            new SimpleModule()
                .setSerializerModifier(new RefuseOpaqueObjects())
                .setDeserializerModifier(new JsonFields.DefaultPrimitives()))
        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  private interface WithoutNulls {}

  public static byte[] encode(Object value) {
    return MAPPER.writeValueAsBytes(value);
  }

  public static <T> T decode(byte[] payload, Class<T> type) {
    return MAPPER.readValue(payload, type);
  }

  public static String text(@Nullable Object value) {
    return MAPPER.writeValueAsString(value);
  }

  public static <T> T parse(String text, Class<T> type) {
    return MAPPER.readValue(text, type);
  }

  /// Like [#parse], but keeps all digits of the numbers that have no declared type.
  public static <T> T parseExactly(String text, Class<T> type) {
    return MAPPER
        .readerFor(type)
        .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .readValue(text);
  }

  /// Writes a value as JSON, and reads that as `type`.
  public static @Nullable Object convert(@Nullable Object value, Type type) {
    return MAPPER.readValue(text(value), MAPPER.constructType(type));
  }

  public static String quoteUnlessValid(String text) {
    return isValid(text.getBytes(UTF_8), "{[\"-0123456789tfn") ? text : text(text);
  }

  /// Whether a payload is a JSON document that begins with one of the given characters.
  static boolean isValid(byte[] payload, String firstCharacters) {
    int start = 0;
    while (start < payload.length && " \t\r\n".indexOf(payload[start]) >= 0) {
      start++;
    }
    try {
      return start < payload.length
          && firstCharacters.indexOf(payload[start]) >= 0
          && !MAPPER.readTree(payload).isMissingNode();
    } catch (JacksonException e) {
      return false;
    }
  }

  public static <T> Codec<T> codec(Class<T> type) {
    return payload -> JsonValues.DEFAULT.readPayload(payload, type, null);
  }

  /// Jackson reads 19.99 into an integer as 19. This parser refuses that, and still accepts 20.0.
  static final class ExactIntegers extends JsonParserDelegate {
    ExactIntegers(JsonParser parser) {
      super(parser);
    }

    private void checkWhole() {
      if (currentToken() == JsonToken.VALUE_NUMBER_FLOAT
          && getDecimalValue().stripTrailingZeros().scale() > 0) {
        throw new StreamReadException(this, "expected an integer, but found " + getString());
      }
    }

    @Override
    public int getValueAsInt() {
      checkWhole();
      return super.getValueAsInt();
    }

    @Override
    public long getValueAsLong() {
      checkWhole();
      return super.getValueAsLong();
    }

    @Override
    public short getShortValue() {
      checkWhole();
      return super.getShortValue();
    }

    @Override
    public byte getByteValue() {
      checkWhole();
      return super.getByteValue();
    }
  }

  /// Jackson writes an object without getters as `{}`, and a future as its status flags.
  private static final class RefuseOpaqueObjects extends ValueSerializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public List<BeanPropertyWriter> changeProperties(
        SerializationConfig config, BeanDescription.Supplier bean, List<BeanPropertyWriter> found) {
      Class<?> type = bean.getBeanClass();
      if (StepFutures.isFuture(type)) {
        throw new IllegalArgumentException(
            "a " + type.getName() + " cannot be written as JSON; wait for its result first");
      }
      if (found.isEmpty() && bean.get().findAnyGetter() == null && hasState(type)) {
        throw new IllegalArgumentException(
            "a " + type.getName() + " would be written as {}; use a record, or add getters");
      }
      return found;
    }

    /// Fields with annotations, such as `@JsonIgnore`, are left out on purpose.
    private static boolean hasState(@Nullable Class<?> type) {
      if (type == null) {
        return false;
      }
      for (Field field : type.getDeclaredFields()) {
        boolean kept = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
        if (kept && !field.isSynthetic() && field.getAnnotations().length == 0) {
          return true;
        }
      }
      return type.isSynthetic() || hasState(type.getSuperclass());
    }
  }
}
