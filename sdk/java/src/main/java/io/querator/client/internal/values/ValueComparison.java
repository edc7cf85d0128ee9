package io.querator.client.internal.values;

import io.querator.client.work.JobHandle;
import java.lang.reflect.Field;
import java.net.URL;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares a value with what was read back from its JSON. Used for one value, by one thread.
///
/// It compares fields instead of calling `equals`, because an entity may lack that method, or
/// compare only its id. The implementation of a list, set or map may differ.
final class ValueComparison {
  private static final String DECLARE = "declare its exact type, in a record or an array";
  private static final String EXPOSE =
      "use a record, give the field a getter and a setter, or mark it with @JsonIgnore";

  private final JsonValues json;

  /// The objects that were reached, to which `@JsonBackReference` can lead back.
  private @Nullable Set<Object> seen;

  ValueComparison(JsonValues json) {
    this.json = json;
  }

  private String text(@Nullable Object value) {
    return json.storedText(value, false);
  }

  @Nullable ValueChange compare(@Nullable Object sent, @Nullable Object arrived)
      throws IllegalAccessException {
    if (sent == arrived
        || ((sent instanceof String || sent instanceof Number) && sent.equals(arrived))) {
      return null;
    }
    if (arrived == null) {
      return change("it would become null", EXPOSE);
    }
    if (sent == null) {
      return text(arrived).equals("null")
          ? null
          : change("null would be replaced by a default", EXPOSE);
    }
    if (sent instanceof Map<?, ?> before && arrived instanceof Map<?, ?> after) {
      return compareMaps(before, after);
    }
    if (sent instanceof Set<?> before && arrived instanceof Set<?> after) {
      return compareSets(before, after);
    }
    if (sent instanceof Collection<?> before
        && !(sent instanceof Set)
        && arrived instanceof Collection<?> after) {
      return compareInOrder(before, after);
    }
    if (sent instanceof Object[] before && arrived instanceof Object[] after) {
      return compareInOrder(Arrays.asList(before), Arrays.asList(after));
    }
    if (sent instanceof Optional<?> before && arrived instanceof Optional<?> after) {
      return compare(before.orElse(null), after.orElse(null));
    }
    if (JsonFields.isTree(sent) && JsonFields.isTree(arrived)) {
      return sent.toString().equals(arrived.toString())
          ? null
          : change("a number in it would be rounded", DECLARE);
    }
    if (sent.getClass() != arrived.getClass()) {
      return change(
          "a %s would become a %s"
              .formatted(sent.getClass().getTypeName(), arrived.getClass().getTypeName()),
          DECLARE);
    }
    if (sent instanceof JobHandle) {
      return null;
    }
    Optional<List<Field>> fields =
        sent instanceof Enum ? Optional.empty() : json.fields.state.get(sent.getClass());
    return fields.isPresent()
        ? compareFields(fields.get(), sent, arrived)
        : compareOpaque(sent, arrived);
  }

  private @Nullable ValueChange compareFields(List<Field> fields, Object sent, Object arrived)
      throws IllegalAccessException {
    if (!(sent instanceof Record) && !enter(arrived)) {
      return null;
    }
    for (Field field : fields) {
      Object before = field.get(sent);
      // A field that promises no more than a collection may get a list for a set.
      if (before instanceof Set<?> set
          && (field.getType() == Collection.class || field.getType() == Iterable.class)) {
        before = new ArrayList<>(set);
      }
      ValueChange change = compare(before, field.get(arrived));
      if (change != null) {
        return change.under("." + field.getName());
      }
    }
    return null;
  }

  private boolean enter(Object arrived) {
    if (seen == null) {
      seen = Collections.newSetFromMap(new IdentityHashMap<>());
    }
    return seen.add(arrived);
  }

  private @Nullable ValueChange compareInOrder(Collection<?> sent, Collection<?> arrived)
      throws IllegalAccessException {
    if (sent.size() != arrived.size()) {
      return change("it would have another number of elements", EXPOSE);
    }
    Iterator<?> after = arrived.iterator();
    int index = 0;
    for (Object before : sent) {
      ValueChange change = compare(before, after.next());
      if (change != null) {
        return change.under("[" + index + "]");
      }
      index++;
    }
    return null;
  }

  private @Nullable ValueChange compareSets(Set<?> sent, Set<?> arrived)
      throws IllegalAccessException {
    if (arrived instanceof SortedSet) {
      return compareInOrder(sent, arrived);
    }
    Map<Object, Object> unpaired = new HashMap<>();
    arrived.forEach(element -> unpaired.put(element, element));
    List<Object> rest = new ArrayList<>();
    for (Object element : sent) {
      if (!unpaired.containsKey(element)) {
        rest.add(element);
        continue;
      }
      ValueChange change = compare(element, unpaired.remove(element));
      if (change != null) {
        return change.under("[]");
      }
    }
    return rest.isEmpty() && unpaired.isEmpty()
        ? null
        : compareInOrder(sortByJson(rest), sortByJson(unpaired.values()));
  }

  /// Pairs the elements of sets that have no `equals`.
  private List<Object> sortByJson(Collection<Object> elements) {
    Map<Object, String> texts = new IdentityHashMap<>();
    elements.forEach(element -> texts.put(element, text(element)));
    return elements.stream().sorted(Comparator.comparing(texts::get)).toList();
  }

  private @Nullable ValueChange compareMaps(Map<?, ?> sent, Map<?, ?> arrived)
      throws IllegalAccessException {
    if (sent.size() != arrived.size()) {
      return change("it would have another number of entries", EXPOSE);
    }
    if (arrived instanceof SortedMap && compareInOrder(sent.keySet(), arrived.keySet()) != null) {
      return change("its keys would have another order", "use their natural order, or a list");
    }
    for (Map.Entry<?, ?> entry : sent.entrySet()) {
      ValueChange change =
          arrived.containsKey(entry.getKey())
              ? compare(entry.getValue(), arrived.get(entry.getKey()))
              : change("its key would change", DECLARE);
      if (change != null) {
        return change.under("[" + entry.getKey() + "]");
      }
    }
    return null;
  }

  private @Nullable ValueChange compareOpaque(Object sent, Object arrived) {
    if (sent instanceof ZonedDateTime before
        && arrived instanceof ZonedDateTime after
        && before.isEqual(after)) {
      return before.getZone().normalized().equals(after.getZone().normalized())
          ? null
          : change(
              "it would lose its time zone", "use an OffsetDateTime, or the option namedZones()");
    }
    // URL.equals would look the host up.
    boolean same =
        (!(sent instanceof URL) && Objects.deepEquals(sent, arrived))
            || (lacksEquals(sent) && text(sent).equals(text(arrived)));
    return same
        ? null
        : change(
            "it would have another value",
            sent instanceof Date ? "use an Instant or a LocalDate" : EXPOSE);
  }

  private static boolean lacksEquals(Object value) {
    return value instanceof URL
        || Stream.of(value.getClass().getMethods())
            .anyMatch(method ->
                method.getName().equals("equals") && method.getDeclaringClass() == Object.class);
  }

  private static ValueChange change(String difference, String remedy) {
    return new ValueChange("", difference + "; " + remedy);
  }
}
