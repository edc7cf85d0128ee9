package io.querator.client.internal.values;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;

/// Finds the classes that cannot hold a payload, before any job has been leased.
public final class JsonTypes {
  private static final String JACKSON_2 = "com.fasterxml.jackson.databind.";

  private JsonTypes() {}

  /// @throws IllegalArgumentException if no payload can be read as the class, or if a payload could
  ///   name a class to create
  public static void checkPayload(JsonValues json, Class<?> payload) {
    JsonMapper.Builder builder = json.mapper.rebuild();
    Observer observer = new Observer(builder.annotationIntrospector());
    JsonMapper mapper = builder.annotationIntrospector(observer).build();
    Optional<InvalidDefinitionException> problem = whyUnreadable(mapper, payload);
    // Jackson inspects a subtype only when it reads one, and may then find further subtypes.
    for (int i = 0; i < observer.subtypes.size(); i++) {
      mapper.readerFor(observer.subtypes.get(i));
    }
    if (observer.namesClasses != null) {
      throw new IllegalArgumentException(
          "a %s cannot be a payload, because the @JsonTypeInfo of %s lets it choose the class that is created; use Id.NAME"
              .formatted(payload.getName(), observer.namesClasses));
    }
    if (problem.isPresent()) {
      throw new IllegalArgumentException(
          "no payload can be read as %s; %s: %s"
              .formatted(
                  payload.getName(),
                  adviceForJackson2(problem.get())
                      .orElse(
                          "add a constructor without arguments or a @JsonCreator, compile with parameter names, or give Tasks a mapper that can create it"),
                  problem.get().getOriginalMessage()));
    }
  }

  /// Returns empty if Jackson can create the class from some JSON.
  static Optional<InvalidDefinitionException> whyUnreadable(JsonMapper mapper, Class<?> type) {
    try {
      mapper.readValue("{}", type);
      return Optional.empty();
    } catch (RuntimeException | AssertionError e) {
      return e instanceof InvalidDefinitionException invalid
          ? Optional.of(invalid)
          : Optional.empty();
    }
  }

  /// Returns what to do if a class could not be read because it was written for Jackson 2.
  static Optional<String> adviceForJackson2(Throwable error) {
    if (!(error instanceof InvalidDefinitionException invalid) || invalid.getType() == null) {
      return Optional.empty();
    }
    Class<?> type = invalid.getType().getRawClass();
    if (type.getName().startsWith(JACKSON_2)) {
      return Optional.of(
          "Jackson 3 cannot read Jackson 2's %s, so use tools.jackson.databind.JsonNode, or its text as a String"
              .formatted(type.getSimpleName()));
    }
    if (Stream.of(type.getAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().startsWith(JACKSON_2))) {
      return Optional.of(
          "Jackson 3 ignores the annotations of Jackson 2's databind on %s, as from Lombok's @Jacksonized, so add a public constructor for all fields (@AllArgsConstructor)"
              .formatted(type.getSimpleName()));
    }
    return Optional.empty();
  }

  /// Notes the polymorphic types that Jackson meets while it prepares to read a class.
  private static final class Observer extends AnnotationIntrospectorPair {
    private static final long serialVersionUID = 1;

    final transient List<Class<?>> subtypes = new ArrayList<>();
    @Nullable String namesClasses;

    Observer(AnnotationIntrospector annotations) {
      super(annotations, nopInstance());
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
        MapperConfig<?> config, Annotated annotated) {
      JsonTypeInfo.Value found = super.findPolymorphicTypeInfo(config, annotated);
      if (found != null
          && (found.getIdType() == JsonTypeInfo.Id.CLASS
              || found.getIdType() == JsonTypeInfo.Id.MINIMAL_CLASS)) {
        namesClasses = annotated.getRawType().getName();
      }
      return found;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated annotated) {
      if (!subtypes.contains(annotated.getRawType())) {
        subtypes.add(annotated.getRawType());
      }
      return super.findSubtypes(config, annotated);
    }
  }
}
