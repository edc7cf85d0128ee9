package io.querator.client.internal.values;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.querator.client.work.Retired;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.ClassUtil;

/// Finds out how the fields of stored JSON differ from those of today's classes.
public final class JsonFields {
  /// The properties that a class writes, which include helpers such as `isHeavy()`.
  private final ClassValue<Set<String>> written =
      new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
          return describe(type).findProperties().stream()
              .filter(BeanPropertyDefinition::couldSerialize)
              .map(BeanPropertyDefinition::getName)
              .collect(Collectors.toSet());
        }
      };

  /// The fields that hold the state of a class. Empty if they are closed to reflection.
  final ClassValue<Optional<List<Field>>> state =
      new ClassValue<>() {
        @Override
        protected Optional<List<Field>> computeValue(Class<?> type) {
          if (isOfJdk(type)) {
            return Optional.empty();
          }
          List<Field> fields =
              Stream.<Class<?>>iterate(type, each -> !isOfJdk(each), Class::getSuperclass)
                  .flatMap(each -> Stream.of(each.getDeclaredFields()))
                  .filter(
                      field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                  .filter(field -> !field.isSynthetic() && !isIgnored(type, field))
                  .toList();
          return Optional.of(fields).filter(all -> all.stream().allMatch(Field::trySetAccessible));
        }
      };

  private final JsonValues values;

  /// @param unknown the paths of the fields that the type neither has nor lists as [Retired]
  public record Read<V>(V value, Set<List<String>> unknown) {}

  JsonFields(JsonValues values) {
    this.values = values;
  }

  private BeanDescription describe(Class<?> type) {
    SerializationConfig config = values.mapper.serializationConfig();
    ClassIntrospector classes = config.classIntrospectorInstance().forOperation(config);
    JavaType resolved = config.constructType(type);
    return classes.introspectForSerialization(
        resolved, classes.introspectClassAnnotations(resolved));
  }

  /// Whether the application has told Jackson to leave a field of this class out.
  private boolean isIgnored(Class<?> type, Field field) {
    // Unlike reflection, this also has the annotations of mix-ins.
    AnnotatedClass annotated = describe(type).getClassInfo();
    JsonIgnoreProperties listed = annotated.getAnnotation(JsonIgnoreProperties.class);
    String name = field.getName().toLowerCase(Locale.ROOT);
    List<String> names = List.of(name, "get" + name, "is" + name);
    List<Annotated> members = new ArrayList<>();
    annotated.fields().forEach(members::add);
    members.removeIf(other -> !other.getName().equals(field.getName()));
    annotated.memberMethods().forEach(members::add);
    return (listed != null && List.of(listed.value()).contains(field.getName()))
        || members.stream()
            .filter(member -> names.contains(member.getName().toLowerCase(Locale.ROOT)))
            .map(member -> member.getAnnotation(JsonIgnore.class))
            .anyMatch(ignore -> ignore != null && ignore.value());
  }

  private static boolean isOfJdk(Class<?> type) {
    return type.getName().startsWith("java.") || type.getClassLoader() == null;
  }

  static boolean isTree(Object value) {
    return value instanceof JsonNode;
  }

  private static boolean isRetired(Class<?> type, String name) {
    Retired retired = type.getAnnotation(Retired.class);
    return retired != null && List.of(retired.value()).contains(name);
  }

  /// Collects the unknown fields of one value while Jackson reads it.
  final class Unknown extends DeserializationProblemHandler {
    private final Set<String> names = new HashSet<>();
    boolean sawRetired;

    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
        Object bean,
        String name) {
      Class<?> type = bean instanceof Class<?> given ? given : bean.getClass();
      if (isRetired(type, name)) {
        sawRetired = true;
      } else if (!written.get(type).contains(name)) {
        names.add(name);
      }
      return false;
    }

    boolean isEmpty() {
      return names.isEmpty() && !sawRetired;
    }

    /// Jackson reports some fields after it has left them, so their paths are looked up afterwards.
    Set<List<String>> paths(Supplier<String> json, @Nullable Object value) {
      if (names.isEmpty() || value == null) {
        return Set.of();
      }
      Set<List<String>> found = new LinkedHashSet<>();
      locate(tree(json.get()), rewrite(value), List.of(), found);
      found.removeIf(path -> isRetired(value.getClass(), String.join(".", path)));
      return found;
    }

    private void locate(
        JsonNode stored, JsonNode kept, List<String> path, Set<List<String>> found) {
      for (int i = 0; stored.isArray() && i < stored.size(); i++) {
        locate(stored.get(i), kept.path(i), path, found);
      }
      for (String name : stored.propertyNames()) {
        List<String> inner = new ArrayList<>(path);
        inner.add(name);
        if (names.contains(name) && !kept.has(name)) {
          found.add(inner);
        } else {
          locate(stored.get(name), kept.path(name), inner, found);
        }
      }
    }
  }

  /// Returns a missing node if the value cannot be written, as when a helper fails on a null field.
  private JsonNode rewrite(Object value) {
    try {
      return tree(values.storedText(value, false));
    } catch (RuntimeException unwritable) {
      return Json.MAPPER.missingNode();
    }
  }

  private static JsonNode tree(String json) {
    return Json.parseExactly(json, JsonNode.class);
  }

  /// Returns a field that `value` has, but the object from which it was read does not.
  public Optional<String> firstMissing(String json, Object value) {
    JsonNode stored = tree(json);
    // With @JsonInclude, the value does not write the very field that is missing.
    return Stream.concat(
            rewrite(value).propertyNames().stream(), written.get(value.getClass()).stream())
        .filter(name -> !stored.has(name))
        .findFirst();
  }

  /// Returns the object `json` with only these fields.
  public static String select(String json, List<String> names) {
    return Json.text(((ObjectNode) tree(json)).retain(Set.copyOf(names)));
  }

  /// Appends the fields of `carried` that the object `json` lacks, and leaves its own text
  /// unchanged.
  public static String merge(String json, String carried) {
    JsonNode own = tree(json);
    ObjectNode added = ((ObjectNode) tree(carried)).remove(own.propertyNames());
    if (!own.isObject() || added.isEmpty()) {
      return json;
    }
    return json.substring(0, json.lastIndexOf('}'))
        + (own.isEmpty() ? "" : ",")
        + Json.text(added).substring(1);
  }

  /// Returns an unknown field of the object that could not be created. Jackson reports none then.
  Optional<String> unknownBeside(RuntimeException error, byte[] json) {
    if (!(error instanceof JacksonException failure) || !Json.isValid(json, "{")) {
      return Optional.empty();
    }
    JsonNode node = Json.MAPPER.readTree(json);
    String path = "";
    for (JacksonException.Reference part : failure.getPath()) {
      String name = part.getPropertyName();
      if (name != null && !node.has(name) && part.from() instanceof Class<?> type) {
        return firstUnknown(node, type).map(path::concat);
      }
      node = name == null ? node.path(part.getIndex()) : node.path(name);
      path += name == null ? "" : name + ".";
    }
    return failure instanceof ValueInstantiationException refused
        ? firstUnknown(node, refused.getType().getRawClass()).map(path::concat)
        : Optional.empty();
  }

  private Optional<String> firstUnknown(JsonNode object, Class<?> type) {
    if (isOfJdk(type) || type.isAnnotationPresent(JsonIgnoreProperties.class)) {
      return Optional.empty();
    }
    List<String> aliases =
        Stream.of(type.getDeclaredFields())
            .flatMap(field -> Stream.of(field.getAnnotationsByType(JsonAlias.class)))
            .flatMap(alias -> Stream.of(alias.value()))
            .toList();
    return object.propertyNames().stream()
        .filter(name ->
            !written.get(type).contains(name) && !aliases.contains(name) && !isRetired(type, name))
        .findFirst();
  }

  /// Says which field could not be read. Jackson's own message would quote the field's value.
  public String problem(Throwable error, String json) {
    if (!(error instanceof JacksonException failure)) {
      return "reading it throws " + error.getClass().getName();
    }
    JsonNode node = tree(Json.quoteUnlessValid(json));
    List<String> path = new ArrayList<>();
    for (JacksonException.Reference part : failure.getPath()) {
      String name = part.getPropertyName();
      node = name == null ? node.path(part.getIndex()) : node.path(name);
      if (name != null) {
        path.add(name);
      }
    }
    String subject = path.isEmpty() ? "the value" : "the field '" + String.join(".", path) + "'";
    if (failure instanceof ValueInstantiationException refused) {
      Class<?> type = refused.getType().getRawClass();
      Set<String> missing = new TreeSet<>(written.get(type));
      missing.removeAll(node.propertyNames());
      return "the constructor of "
          + type.getSimpleName()
          + " refuses "
          + subject
          + (missing.isEmpty() ? "" : ", which lacks " + String.join(", ", missing));
    }
    if (node.isMissingNode()) {
      return subject + " is missing";
    }
    return subject
        + " cannot be read as "
        + (failure instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null
            ? mismatch.getTargetType().getSimpleName()
            : "its declared type");
  }

  /// A class for the responses of an API often has `ignoreUnknown`. A checkpoint was written by
  /// that class itself, so an unknown field in it still means that the class has changed.
  static final class NoticeUnknown extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1;

    NoticeUnknown(AnnotationIntrospector annotations) {
      super(annotations, nopInstance());
    }

    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(
        MapperConfig<?> config, Annotated annotated) {
      return super.findPropertyIgnoralByName(config, annotated).withoutIgnoreUnknown();
    }
  }

  /// Reads an absent primitive as zero or false. Jackson 3.1 refuses it, unlike later versions.
  static final class DefaultPrimitives extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> found) {
      Class<?> type = bean.getBeanClass();
      return type.isPrimitive() && type != void.class ? new DefaultIfAbsent(found) : found;
    }
  }

  private static final class DefaultIfAbsent extends DelegatingDeserializer {
    DefaultIfAbsent(ValueDeserializer<?> primitive) {
      super(primitive);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> primitive) {
      return new DefaultIfAbsent(primitive);
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) {
      return ClassUtil.defaultValue(handledType());
    }
  }
}
