package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleDeserializers;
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
          .addMixIn(StoredError.class, StoredErrorNames.class)
          .build();

  private Json() {}

  interface StoredErrorNames {
    @JsonProperty("final")
    boolean permanent();
  }

  /// The values of checkpoints, which may contain job handles.
  static final class Stored {
    private static final JsonMapper WITH_HANDLES =
        MAPPER
            .rebuild()
            .addModule(
                new SimpleModule()
                    .addSerializer(JobHandle.class, new HandleWriter())
                    .setDeserializers(new HandleReaders()))
            .build();

    private static final ClassValue<Boolean> READABLE =
        new ClassValue<>() {
          @Override
          protected Boolean computeValue(Class<?> type) {
            try {
              WITH_HANDLES.readValue("{}", type);
              return true;
            } catch (RuntimeException | AssertionError e) {
              return !(e instanceof InvalidDefinitionException);
            }
          }
        };

    private Stored() {}

    static String text(@Nullable Object value) {
      return WITH_HANDLES.writeValueAsString(value);
    }

    static <T> T parse(String text, Class<T> type, JobStore store) {
      return WITH_HANDLES.readerFor(type).withAttribute(JobStore.class, store).readValue(text);
    }

    /// Returns false for a type that Jackson cannot create, such as an interface.
    static boolean isReadable(Class<?> type) {
      return READABLE.get(type);
    }
  }

  private static final class HandleWriter extends ValueSerializer<JobHandle> {
    @Override
    public void serialize(JobHandle job, JsonGenerator json, SerializationContext context) {
      json.writePOJO(Map.of(StoredHandles.KEY, job.address()));
    }
  }

  private static final class HandleReaders extends SimpleDeserializers {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable ValueDeserializer<?> findBeanDeserializer(
        JavaType type, DeserializationConfig config, BeanDescription.Supplier bean) {
      if (!type.isTypeOrSubTypeOf(JobHandle.class)) {
        return null;
      }
      return new ValueDeserializer<Object>() {
        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) {
          JsonNode stored = context.readTree(parser).required(StoredHandles.KEY);
          Function<String, String> field = name -> stored.path(name).stringValue("");
          return StoredHandles.restore(
              type.getRawClass(),
              ((JobStore) context.getAttribute(JobStore.class)).client(),
              new JobHandle.Address(
                  field.apply("queue"),
                  field.apply("id"),
                  field.apply("alias"),
                  field.apply("result")),
              type.containedTypeOrUnknown(0).getRawClass());
        }
      };
    }
  }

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

  /// Like [#parse], but keeps all digits of the numbers that have no declared type.
  static <T> T parseExactly(String text, Class<T> type) {
    return MAPPER
        .readerFor(type)
        .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .readValue(text);
  }

  /// Writes a value as JSON, and reads that as `type`.
  static @Nullable Object convert(@Nullable Object value, Type type) {
    return MAPPER.readValue(text(value), MAPPER.constructType(type));
  }

  /// Like [#parse], but reads text that is not JSON as a string.
  static <T> T parseOrQuote(String text, Class<T> type) {
    return parse(quoteUnlessValid(text), type);
  }

  static String quoteUnlessValid(String text) {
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

  static <T> Codec<T> codec(Class<T> type) {
    Reader<T> reader = reader(type);
    return payload -> reader.read(payload, null);
  }

  /// Like a [Codec], but reports the fields that its type does not have.
  interface Reader<T> {
    T read(byte[] payload, @Nullable Consumer<String> onUnknownField) throws Exception;
  }

  private static final class UnknownFields extends DeserializationProblemHandler {
    final List<String> names = new ArrayList<>();

    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
        Object bean,
        String name) {
      names.add(name);
      return false;
    }
  }

  static <T> Reader<T> reader(Class<T> type) {
    ObjectReader plain = MAPPER.readerFor(type);
    List<Method> required = requiredComponents(type);
    return (payload, onUnknownField) -> {
      UnknownFields unknown = new UnknownFields();
      ObjectReader reader = onUnknownField == null ? plain : plain.withHandler(unknown);
      T value;
      try (JsonParser parser = new ExactIntegers(reader.createParser(payload))) {
        value = reader.readValue(parser);
      } catch (InvalidDefinitionException e) {
        // This is the program's fault, which must not empty a queue of good items.
        throw new Handlers.UnusableTypeException(type, e);
      }
      if (onUnknownField != null) {
        unknown.names.forEach(onUnknownField);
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
