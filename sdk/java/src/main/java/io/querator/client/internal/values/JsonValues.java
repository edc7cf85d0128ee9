package io.querator.client.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.internal.steps.Attempt;
import io.querator.client.internal.steps.RunningStep;
import io.querator.client.internal.worker.Handlers;
import io.querator.client.work.Codec;
import io.querator.client.work.JobHandle;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;

/// Reads and writes the application's values, with the default mapper or with the application's
/// own. The package of tasks uses this class, which is not part of the API. Thread-safe.
public final class JsonValues {
  public static final JsonValues DEFAULT = new JsonValues(Json.MAPPER);

  private static final ClassValue<List<Method>> REQUIRED =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          return requiredComponents(type);
        }
      };

  final JsonMapper mapper;
  public final JsonFields fields = new JsonFields(this);

  /// The mapper for checkpoints, which may contain job handles.
  private final JsonMapper withHandles;

  private final ClassValue<Boolean> readable =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return JsonTypes.whyUnreadable(withHandles, type).isEmpty();
        }
      };

  private JsonValues(JsonMapper mapper) {
    this.mapper = mapper;
    JsonMapper.Builder builder = mapper.rebuild();
    this.withHandles =
        builder
            .annotationIntrospector(new JsonFields.NoticeUnknown(builder.annotationIntrospector()))
            .addModule(
                new SimpleModule()
                    .addSerializer(JobHandle.class, new HandleWriter())
                    .setDeserializers(new HandleReaders()))
            .build();
  }

  /// Copies the application's mapper. The worker itself decides what an unknown field means.
  public static JsonValues of(JsonMapper mapper) {
    if (mapper.deserializationConfig().getDefaultTyper(mapper.constructType(Object.class))
        != null) {
      throw new IllegalArgumentException(
          "the mapper has default typing, which lets a payload choose the class that is created; pass mapper.rebuild().deactivateDefaultTyping().build()");
    }
    return new JsonValues(
        Json.withChecks(mapper.rebuild())
            .disable(
                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                DeserializationFeature.UNWRAP_ROOT_VALUE)
            .disable(SerializationFeature.INDENT_OUTPUT, SerializationFeature.WRAP_ROOT_VALUE)
            .build());
  }

  /// Returns the mapper of the handler or step that runs on this thread, or else the default.
  public static JsonValues current() {
    return Attempt.current()
        .or(() -> Optional.ofNullable(RunningStep.current()).map(step -> step.attempt))
        .map(attempt -> attempt.rules.json())
        .orElse(DEFAULT);
  }

  public byte[] encode(Object value, boolean namedZones) {
    return namedZones
        ? withZones(mapper).writeValueAsBytes(value)
        : mapper.writeValueAsBytes(value);
  }

  private static ObjectWriter withZones(JsonMapper mapper) {
    return mapper.writer().with(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID);
  }

  <T> T decode(byte[] json, Class<T> type) {
    return mapper.readValue(json, type);
  }

  public <T> T parse(String text, Class<T> type) {
    return mapper.readValue(text, type);
  }

  /// Like [#parse], but refuses a fraction where the type has an integer.
  public <T> T parseWithoutRounding(String text, Class<T> type) {
    return readWithoutRounding(mapper.readerFor(type), text);
  }

  private static <T> T readWithoutRounding(ObjectReader reader, String text) {
    try (JsonParser parser = new Json.ExactIntegers(reader.createParser(text))) {
      return reader.readValue(parser);
    }
  }

  public String storedText(@Nullable Object value, boolean namedZones) {
    return namedZones
        ? withZones(withHandles).writeValueAsString(value)
        : withHandles.writeValueAsString(value);
  }

  public <T> T parseStored(String text, Class<T> type, Attempt attempt) {
    return parseStored(text, withHandles.readerFor(type), attempt);
  }

  private static <T> T parseStored(String text, ObjectReader plain, Attempt attempt) {
    return readWithoutRounding(plain.withAttribute(Attempt.class, attempt), text);
  }

  /// Reads the value of a checkpoint, and finds the fields that its type does not have.
  public <T> JsonFields.Read<T> readStored(String text, Class<T> type, Attempt attempt) {
    JsonFields.Unknown unknown = fields.new Unknown();
    T value = parseStored(text, withHandles.readerFor(type).withHandler(unknown), attempt);
    return new JsonFields.Read<>(value, unknown.paths(() -> text, value));
  }

  /// Returns false for a type that Jackson cannot create, such as an interface.
  public boolean isReadable(Class<?> type) {
    return readable.get(type);
  }

  /// Reads as [Codec#json] does, and reports the fields that the type does not have.
  public <T> T readPayload(byte[] payload, Class<T> type, @Nullable Consumer<String> onUnknownField)
      throws ReflectiveOperationException {
    JsonFields.Unknown unknown = fields.new Unknown();
    ObjectReader plain = mapper.readerFor(type);
    ObjectReader reader = onUnknownField == null ? plain : plain.withHandler(unknown);
    T value;
    try (JsonParser parser = new Json.ExactIntegers(reader.createParser(payload))) {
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
    if (value != null && !unknown.sawRetired) {
      checkHasFields(payload, type, value);
    }
    return value;
  }

  /// Refuses a record that was read from an object with none of its fields.
  void checkHasFields(byte[] payload, Class<?> type, Object value)
      throws ReflectiveOperationException {
    if (areAllUnset(REQUIRED.get(type), value)) {
      checkIsAbout(payload, value);
    }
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
  private void checkIsAbout(byte[] payload, Object value) {
    JsonNode given = mapper.readTree(payload);
    JsonNode expected = mapper.valueToTree(value);
    if (given.isObject()
        && !expected.isEmpty()
        && expected.propertyNames().stream().noneMatch(given::has)) {
      throw new IllegalArgumentException(
          "it has none of the fields of %s: %s"
              .formatted(value.getClass().getName(), String.join(", ", expected.propertyNames())));
    }
  }

  private static final class HandleWriter extends ValueSerializer<JobHandle> {
    @Override
    public void serialize(JobHandle job, JsonGenerator json, SerializationContext context) {
      ObjectNode fields = Json.MAPPER.valueToTree(job.address());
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
}
