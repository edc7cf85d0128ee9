package io.querator.client.internal.values;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;

/// Lets a constructor's parameter `isGift` read the property `gift`.
///
/// For Kotlin's `val isGift: Boolean`, and the same field in Lombok's `@Value`, the getter is
/// `isGift()`. Jackson writes that as `gift`, and would not read it back. An alias leaves the
/// written JSON as it is, on which waiting jobs and other programs depend.
final class JsonFlags extends SimpleModule {
  private static final long serialVersionUID = 1;

  JsonFlags() {
    super(JsonFlags.class.getName());
  }

  @Override
  public void setupModule(SetupContext context) {
    context.appendAnnotationIntrospector(new Aliases());
  }

  private static final class Aliases extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(
        MapperConfig<?> config, Annotated annotated) {
      if (!(annotated instanceof AnnotatedParameter parameter)
          || !(parameter.getMember() instanceof Constructor<?> constructor)
          || constructor.getDeclaringClass().isRecord()) {
        return null;
      }
      String name = constructor.getParameters()[parameter.getIndex()].getName();
      if (!name.matches("is\\p{Lu}.*")) {
        return null;
      }
      String rest = name.substring(2);
      Class<?> type = constructor.getDeclaringClass();
      if (Stream.of(type.getMethods()).noneMatch(method -> method.getName().equals(name))
          || Stream.of(type.getDeclaredFields())
              .map(Field::getName)
              .anyMatch(rest::equalsIgnoreCase)) {
        return null;
      }
      // As for any bean, the getter isVIP() is written as VIP.
      boolean acronym = rest.matches("\\p{Lu}{2}.*");
      return List.of(
          PropertyName.construct(
              acronym ? rest : rest.substring(0, 1).toLowerCase(Locale.ROOT) + rest.substring(1)));
    }
  }
}
