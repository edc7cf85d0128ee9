package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/// Reads and writes JSON, and refuses the cases in which Jackson would silently lose data.
///
/// It is the only class that needs Jackson, so programs without JSON payloads may exclude that.
final class Json {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModule(new SimpleModule().setSerializerModifier(new RefuseOpaqueObjects()))
          .build();

  private Json() {}

  /// Jackson with its defaults, which is set up only if a program asks for it.
  static final class Lenient {
    private static final JsonMapper PLAIN = new JsonMapper();

    private Lenient() {}

    static byte[] encode(Object value) {
      return PLAIN.writeValueAsBytes(value);
    }

    static <T> Codec<T> codec(Class<T> type) {
      ObjectReader reader = PLAIN.readerFor(type);
      return payload -> {
        try {
          return reader.readValue(payload);
        } catch (InvalidDefinitionException e) {
          throw new Handlers.UnusableTypeException(type, e);
        }
      };
    }
  }

  static byte[] encode(Object value) {
    return MAPPER.writeValueAsBytes(value);
  }

  static <T> T decode(byte[] payload, Class<T> type) {
    return MAPPER.readValue(payload, type);
  }

  static String text(@Nullable Object value) {
    return MAPPER.writeValueAsString(value);
  }

  static <T> T parse(String text, Class<T> type) {
    return MAPPER.readValue(text, type);
  }

  /// Like [#parse], but reads text that is not JSON as a string.
  static <T> T parseOrQuote(String text, Class<T> type) {
    return parse(isValid(text.getBytes(UTF_8), "{[\"-0123456789tfn") ? text : text(text), type);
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

  static <T> Codec<T> codec(Class<T> type) {
    ObjectReader reader = MAPPER.readerFor(type);
    List<Method> required = requiredComponents(type);
    return payload -> {
      T value;
      try (JsonParser parser = new ExactIntegers(reader.createParser(payload))) {
        value = reader.readValue(parser);
      } catch (InvalidDefinitionException e) {
        // This is the program's fault, which must not empty a queue of good items.
        throw new Handlers.UnusableTypeException(type, e);
      }
      if (value != null && areAllUnset(required, value)) {
        checkIsAbout(payload, value);
      }
      return value;
    };
  }

  /// The accessors of a record's components that are neither `Optional` nor `@Nullable`.
  private static List<Method> requiredComponents(Class<?> type) {
    return Arrays.stream(type.isRecord() ? type.getRecordComponents() : new RecordComponent[0])
        .filter(component -> component.getType() != Optional.class)
        .map(RecordComponent::getAccessor)
        .filter(accessor ->
            Stream.of(accessor.getAnnotations(), accessor.getAnnotatedReturnType().getAnnotations())
                .flatMap(Arrays::stream)
                .map(Annotation::annotationType)
                .noneMatch(annotation -> annotation.getSimpleName().equals("Nullable")))
        .filter(Method::trySetAccessible)
        .toList();
  }

  private static boolean areAllUnset(List<Method> accessors, Object value)
      throws ReflectiveOperationException {
    for (Method accessor : accessors) {
      if (!isDefault(accessor.invoke(value))) {
        return false;
      }
    }
    return !accessors.isEmpty();
  }

  private static boolean isDefault(@Nullable Object value) {
    return value == null
        || Boolean.FALSE.equals(value)
        || (value instanceof Number number && number.doubleValue() == 0);
  }

  /// Refuses an object that has none of the fields of a record. One that lacks only some of them is
  /// accepted, because that is how older items look after a component has been added.
  private static void checkIsAbout(byte[] payload, Object value) {
    JsonNode given = MAPPER.readTree(payload);
    JsonNode expected = MAPPER.valueToTree(value);
    if (given.isObject()
        && !expected.isEmpty()
        && expected.propertyNames().stream().noneMatch(given::has)) {
      throw new IllegalArgumentException(
          "it has none of the fields of %s: %s"
              .formatted(value.getClass().getName(), String.join(", ", expected.propertyNames())));
    }
  }

  /// Jackson reads 19.99 into an integer as 19. This parser refuses that, and still accepts 20.0.
  private static final class ExactIntegers extends JsonParserDelegate {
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
      if (Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type)) {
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
