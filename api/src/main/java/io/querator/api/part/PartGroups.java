package io.querator.api.part;

import com.google.protobuf.Timestamp;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartGroup;
import io.querator.service.join.PartState;
import io.querator.storage.item.ErrorCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Summarizes parts by state, obstacle, queue and cause of error.
final class PartGroups {
  /// Puts the parts that need the most attention first.
  static final Comparator<QueuePart> BY_ATTENTION =
      Comparator.comparing(PartGroups::state)
          .thenComparing(part -> part.getObstacle().isEmpty())
          .thenComparingInt(QueuePart::getPart);

  private static final int GROUPS_MAX = 50;
  private static final int EXAMPLES_MAX = 3;
  private static final Comparator<Timestamp> BY_TIME =
      Comparator.comparingLong(Timestamp::getSeconds).thenComparingInt(Timestamp::getNanos);

  private record Key(String state, String obstacle, String queue, String cause, boolean mixed) {}

  private PartGroups() {}

  private static PartState state(QueuePart part) {
    return PartState.of(part.getState()).orElse(PartState.UNKNOWN);
  }

  static List<QueuePartGroup> of(List<QueuePart> parts) {
    Map<String, String> causes = new HashMap<>();
    Map<Key, List<QueuePart>> exact = new LinkedHashMap<>();
    for (QueuePart part : parts) {
      String cause = causes.computeIfAbsent(part.getError(), ErrorCause::of);
      exact
          .computeIfAbsent(
              new Key(part.getState(), part.getObstacle(), part.getQueueName(), cause, false),
              _ -> new ArrayList<>())
          .add(part);
    }
    Map<Key, List<QueuePart>> groups = new LinkedHashMap<>();
    for (var group :
        exact.entrySet().stream()
            .sorted(Comparator.comparingInt(one -> -one.getValue().size()))
            .toList()) {
      Key own = group.getKey();
      Key key =
          groups.size() < GROUPS_MAX ? own : new Key(own.state(), own.obstacle(), "", "", true);
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(group.getValue());
    }
    return groups.entrySet().stream()
        .map(group -> message(group.getKey(), group.getValue()))
        .sorted(Comparator.comparing(group -> state(group.getExamples(0))))
        .toList();
  }

  private static QueuePartGroup message(Key key, List<QueuePart> parts) {
    QueuePartGroup.Builder group =
        QueuePartGroup.newBuilder()
            .setState(key.state())
            .setObstacle(key.obstacle())
            .setQueueName(key.queue())
            .setCause(key.cause())
            .setMixed(key.mixed())
            .setCount(parts.size())
            .addAllExamples(parts.stream().limit(EXAMPLES_MAX).toList());
    List<Timestamp> ends =
        parts.stream().filter(QueuePart::hasEndedAt).map(QueuePart::getEndedAt).toList();
    ends.stream().min(BY_TIME).ifPresent(group::setFirstEndedAt);
    ends.stream().max(BY_TIME).ifPresent(group::setLastEndedAt);
    return group.build();
  }
}
