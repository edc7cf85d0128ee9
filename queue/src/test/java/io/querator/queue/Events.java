package io.querator.queue;

import io.querator.storage.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// What the [Model] was told since its last look at each partition.
final class Events {
  private final List<Told> events = new ArrayList<>();

  /// @param uncertain whether it may not have happened
  record Told(Event event, boolean uncertain) {}

  void add(Event event, boolean uncertain) {
    events.add(new Told(event, uncertain));
  }

  List<Told> of(PartitionKey key) {
    return events.stream().filter(told -> told.event().partition().equals(key)).toList();
  }

  void forget(PartitionKey key) {
    events.removeIf(told -> told.event().partition().equals(key));
  }

  boolean happened(PartitionKey key, String name, Class<? extends Event> kind) {
    return happened(key, name, kind::isInstance);
  }

  boolean happened(PartitionKey key, String name, Predicate<Event> condition) {
    for (Told told : events) {
      Event event = told.event();
      if (condition.test(event) && event.partition().equals(key) && names(event).contains(name)) {
        return true;
      }
    }
    return false;
  }

  static List<String> names(Event event) {
    return switch (event) {
      case Event.Added(_, var names) -> names;
      case Event.Completed(_, var names) -> names;
      case Event.Retried(_, var names, _) -> names;
      case Event.Released(_, var names, _) -> names;
      case Event.Deleted(_, var names) -> names;
      case Event.Redriven(_, var names) -> names;
      case Event.Cleared _ -> List.of();
    };
  }

  boolean cleared(PartitionKey key, Predicate<RemovalCommand.Clear> condition) {
    return events.stream()
        .anyMatch(t ->
            t.event() instanceof Event.Cleared(var at, var clear)
                && at.equals(key)
                && condition.test(clear));
  }

  @Override
  public String toString() {
    return events.toString();
  }
}
