package io.querator.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The compiler does not notice if a record's builder forgets to copy a new component.
final class RecordCopiesTest {
  private int serial;

  @Test
  void aCopyOfAnItemsMetadataKeepsEveryComponent() throws ReflectiveOperationException {
    ItemExtra extra = filled(ItemExtra.class);

    assertThat(extra.withError(extra.error())).isEqualTo(extra);
    assertThat(extra.with(extra.flow())).isEqualTo(extra);
  }

  @Test
  void aCopyOfAChainKeepsEveryComponent() throws ReflectiveOperationException {
    ItemChain chain = filled(ItemChain.class);

    assertThat(chain.withCheckpoints()).isEqualTo(chain);
    assertThat(chain.with(ItemChain.Ending.REMOVED).hadCheckpoints()).isTrue();
  }

  @Test
  void aCopyOfAQueueDefinitionKeepsEveryComponent() throws ReflectiveOperationException {
    QueueDefinition queue = filled(QueueDefinition.class);

    assertThat(queue.withPause(queue.pause())).isEqualTo(queue);
    assertThat(queue.withOptions(queue.options())).isEqualTo(queue);
  }

  /// Returns a record in which no component has its default.
  private <T> T filled(Class<T> type) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      values[i] = sample(components[i].getGenericType());
    }
    return type.getDeclaredConstructor(types).newInstance(values);
  }

  private Object sample(Type type) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType collection) {
      Type[] elements = collection.getActualTypeArguments();
      Object first = sample(elements[0]);
      if (collection.getRawType().equals(Map.class)) {
        return Map.of(first, sample(elements[1]));
      }
      return collection.getRawType().equals(Set.class) ? Set.of(first) : List.of(first);
    }
    Class<?> plain = (Class<?>) type;
    serial++;
    return switch (plain.getSimpleName()) {
      case "String" -> "text" + serial;
      case "boolean", "Boolean" -> true;
      case "int", "Integer" -> 1 + serial % 5; // Each of these is also a valid priority.
      case "long", "Long" -> (long) serial;
      case "double" -> (double) serial;
      case "Duration" -> Duration.ofSeconds(serial);
      case "Instant" -> Instant.ofEpochSecond(serial);
      default -> plain.isEnum() ? plain.getEnumConstants()[0] : filled(plain);
    };
  }
}
