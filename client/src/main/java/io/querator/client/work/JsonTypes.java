package io.querator.client.work;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;

/// Finds the classes that cannot hold a payload, before any job has been leased.
final class JsonTypes {
  private JsonTypes() {}

  /// @throws IllegalArgumentException if no payload can be read as the class, or if a payload could
  ///   name a class to create
  static void checkPayload(JsonValues json, Class<?> payload) {
    JsonMapper.Builder builder = json.mapper.rebuild();
    Observer observer = new Observer(builder.annotationIntrospector());
    JsonMapper mapper = builder.annotationIntrospector(observer).build();
    Optional<String> problem = whyUnreadable(mapper, payload);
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
          "no payload can be read as %s; add a constructor without arguments or a @JsonCreator, compile with parameter names, or give Tasks a mapper that can create it: %s"
              .formatted(payload.getName(), problem.get()));
    }
  }

  /// Returns empty if Jackson can create the class from some JSON.
  static Optional<String> whyUnreadable(JsonMapper mapper, Class<?> type) {
    try {
      mapper.readValue("{}", type);
      return Optional.empty();
    } catch (RuntimeException | AssertionError e) {
      return e instanceof InvalidDefinitionException invalid
          ? Optional.of(invalid.getOriginalMessage())
          : Optional.empty();
    }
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
