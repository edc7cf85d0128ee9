package io.querator.client.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/// Reads and writes JSON, and refuses the cases in which Jackson would silently lose data.
///
/// Only it and [JsonFields] need Jackson, so programs without JSON payloads may exclude that.
final class Json {
  static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModule(
              new SimpleModule()
                  .setSerializerModifier(new RefuseOpaqueObjects())
                  .setDeserializerModifier(new JsonFields.DefaultPrimitives()))
          .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .addMixIn(FailedSteps.Tally.class, WithoutNulls.class)
          .addMixIn(StepFailure.class, WithoutNulls.class)
          .build();

  private Json() {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  private interface WithoutNulls {}

  private static ObjectWriter withZones(JsonMapper mapper) {
    return mapper.writer().with(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID);
  }

  /// The values of checkpoints, which may contain job handles.
  static final class Stored {
    private static final JsonMapper WITH_HANDLES =
        MAPPER
            .rebuild()
            .annotationIntrospector(new JsonFields.NoticeUnknown())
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

    static String text(@Nullable Object value, boolean namedZones) {
      return namedZones
          ? withZones(WITH_HANDLES).writeValueAsString(value)
          : WITH_HANDLES.writeValueAsString(value);
    }

    static <T> T parse(String text, Class<T> type, Attempt attempt) {
      return parse(text, WITH_HANDLES.readerFor(type), attempt);
    }

    /// Reads a value, and finds the fields that its type does not have.
    static <T> JsonFields.Read<T> read(String text, Class<T> type, Attempt attempt) {
      JsonFields.Unknown unknown = new JsonFields.Unknown();
      T value = parse(text, WITH_HANDLES.readerFor(type).withHandler(unknown), attempt);
      return new JsonFields.Read<>(value, unknown.paths(() -> text, value));
    }

    private static <T> T parse(String text, ObjectReader plain, Attempt attempt) {
      ObjectReader reader = plain.withAttribute(Attempt.class, attempt);
      return attempt.rules.since06() ? readWithoutRounding(reader, text) : reader.readValue(text);
    }

    /// Returns false for a type that Jackson cannot create, such as an interface.
    static boolean isReadable(Class<?> type) {
      return READABLE.get(type);
    }
  }

  private static final class HandleWriter extends ValueSerializer<JobHandle> {
    @Override
    public void serialize(JobHandle job, JsonGenerator json, SerializationContext context) {
      ObjectNode fields = MAPPER.valueToTree(job.address());
      if (!job.expectedKind().isEmpty()) {
        fields.put("kind", job.expectedKind());
      }
      json.writePOJO(Map.of(StoredHandles.KEY, fields));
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
              (Attempt) context.getAttribute(Attempt.class),
              new JobHandle.Address(
                  field.apply("queue"),
                  field.apply("id"),
                  field.apply("alias"),
                  field.apply("result")),
              field.apply("kind"),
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

  static byte[] encode(Object value, boolean namedZones) {
    return namedZones ? withZones(MAPPER).writeValueAsBytes(value) : encode(value);
  }

  /// Like [#parse], but refuses a fraction where the type has an integer.
  static <T> T parseWithoutRounding(String text, Class<T> type) {
    return readWithoutRounding(MAPPER.readerFor(type), text);
  }

  private static <T> T readWithoutRounding(ObjectReader reader, String text) {
    try (JsonParser parser = new ExactIntegers(reader.createParser(text))) {
      return reader.readValue(parser);
    }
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

  static <T> Reader<T> reader(Class<T> type) {
    ObjectReader plain = MAPPER.readerFor(type);
    List<Method> required = requiredComponents(type);
    return (payload, onUnknownField) -> {
      JsonFields.Unknown unknown = new JsonFields.Unknown();
      ObjectReader reader = onUnknownField == null ? plain : plain.withHandler(unknown);
      T value;
      try (JsonParser parser = new ExactIntegers(reader.createParser(payload))) {
        value = reader.readValue(parser);
      } catch (InvalidDefinitionException e) {
        // This is the program's fault, which must not empty a queue of good items.
        throw new Handlers.UnusableTypeException(type, e);
      }
      if (onUnknownField != null) {
        unknown
            .paths(() -> new String(payload, UTF_8), value)
            .forEach(path -> onUnknownField.accept(String.join(".", path)));
      }
      if (value != null && !unknown.sawRetired && areAllUnset(required, value)) {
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
