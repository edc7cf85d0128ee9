package io.querator.cli.job;

import io.querator.cli.item.ItemLookup;
import io.querator.cli.shell.Words;
import io.querator.client.QueratorException;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueueRedriveRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Finds the dead parts for which a job waits, at every depth. Used by one thread.
final class DeadParts {
  /// Limits the memory and the time for one command. Repeating the command retries the rest.
  private static final int PARTS_MAX = 100_000;

  private record Route(String deadQueue, String queue) {}

  private final Map<Route, List<String>> origins = new LinkedHashMap<>();
  private final Set<String> hidden = new TreeSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Deque<JobPages> joins = new ArrayDeque<>();
  private int found;

  private DeadParts() {}

  static DeadParts of(JobPages job) {
    DeadParts parts = new DeadParts();
    parts.visit(job);
    while (!parts.joins.isEmpty() && parts.found < PARTS_MAX) {
      parts.visitPart(parts.joins.pop());
    }
    return parts;
  }

  private void visit(JobPages join) {
    for (QueuePart part : join.openParts(hidden).toList()) {
      switch (part.getState()) {
        case "dead" -> {
          origins
              .computeIfAbsent(
                  new Route(part.getDeadQueue(), part.getQueueName()), _ -> new ArrayList<>())
              .add(part.getOrigin());
          found++;
        }
        case "waiting_for_parts" ->
            joins.push(new JobPages(join.client(), part.getQueueName(), part.getOrigin()));
        case "missing" ->
            warnings.add(
                "parts of %s no longer exist; cancel that item, or continue it with storage/items.run and \"protect_joins\": false"
                    .formatted(join.id()));
        case "unknown" -> warnings.add("some parts were not found in time; run the command again");
        default -> {}
      }
    }
  }

  private void visitPart(JobPages join) {
    try {
      visit(join);
    } catch (QueratorException e) {
      // In a queue without keep, a part disappears as soon as it is completed.
      if (new ItemLookup(join.client(), join.queue()).find(join.id()).isPresent()) {
        throw e;
      }
    }
  }

  /// The requests name each part, because a selection by `parent` would also run the dead parts of
  /// earlier splits. They name the target for parts that expired before they reached their queue.
  List<QueueRedriveRequest> redrives() {
    List<QueueRedriveRequest> requests = new ArrayList<>();
    origins.forEach((route, ids) -> {
      for (List<String> batch : IdBatches.of(ids)) {
        requests.add(
            QueueRedriveRequest.newBuilder()
                .setDeadQueue(route.deadQueue())
                .setTo(route.queue())
                .addAllIds(batch)
                .build());
      }
    });
    return requests;
  }

  /// Returns a text such as `2 dead parts in segments and 1 dead part in subtitles`.
  String describe() {
    return origins.entrySet().stream()
        .map(route ->
            Words.count(route.getValue().size(), "dead part") + " in " + route.getKey().queue())
        .collect(Collectors.joining(" and "));
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (!hidden.isEmpty()) {
      all.add(JobPages.describeHidden(hidden));
    }
    if (!joins.isEmpty()) {
      all.add("there may be more dead parts; run the command again");
    }
    return all;
  }
}
