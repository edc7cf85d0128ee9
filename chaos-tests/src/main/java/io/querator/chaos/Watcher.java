package io.querator.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.chaos.cluster.Cluster;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.Span;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Asks the nodes, one after the other, who owns what and what they have done about failures, and
/// records what has changed.
final class Watcher {
  /// A node tells from its memory what it is asked, unless it does not get to run.
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int LAST_ATTEMPTS = 5;

  private final Cluster cluster;
  private final History history;
  private final LongSupplier clock;
  private final Map<String, Entry.Owner> owners = new HashMap<>();
  private final FailoverRecorder failovers;
  private int turns;

  /// @param clock in nanoseconds since the run began
  Watcher(Cluster cluster, History history, LongSupplier clock) {
    this.cluster = cluster;
    this.history = history;
    this.clock = clock;
    failovers = new FailoverRecorder(history::add);
  }

  /// Records the losses that nodes have logged since the last call.
  void recordLosses() {
    for (Cluster.LossLine loss : cluster.takeLossLines()) {
      history.add(new Entry.LossReport(clock.getAsLong(), loss.node(), loss.line()));
    }
  }

  /// Asks each node for the failovers that were not seen while it was watched. They explain the
  /// fenced commits that were recorded then.
  void recordLastFailovers() throws InterruptedException {
    for (String name : cluster.living()) {
      Optional<JsonNode> page = Optional.empty();
      for (int attempt = 0; attempt < LAST_ATTEMPTS && page.isEmpty(); attempt++) {
        page = cluster.page(name);
      }
      page.ifPresent(told -> failovers.take(told, clock.getAsLong()));
    }
  }

  void askNext() throws InterruptedException {
    recordLosses();
    List<String> names = cluster.living();
    if (names.isEmpty()) {
      return;
    }
    String name = names.get(turns++ % names.size());
    long asked = clock.getAsLong();
    Optional<JsonNode> told = cluster.page(name);
    if (clock.getAsLong() - asked > SLOW_NANOS) {
      history.add(new Entry.Standstill(new Span(asked, clock.getAsLong()), false));
    }
    told.ifPresent(page -> {
      long at = clock.getAsLong();
      page.path("partitions").forEach(partition -> takePartition(partition, name, at));
      takeCutOffs(page.path("nodes"), at);
      failovers.take(page, at);
    });
    cluster
        .fenced(name)
        .ifPresent(total -> history.add(new Entry.Fenced(clock.getAsLong(), name, total)));
  }

  private void takePartition(JsonNode partition, String seenBy, long at) {
    if (!partition.path("state").asText().equals("serving")) {
      return;
    }
    String key = partition.path("key").asText();
    String node = partition.path("owner").asText();
    long epoch = partition.path("epoch").asLong();
    Entry.Owner last = owners.get(key);
    if (last == null || last.epoch() != epoch || !last.owner().equals(node)) {
      Entry.Owner owner = new Entry.Owner(at, seenBy, key, node, epoch);
      owners.put(key, owner);
      history.add(owner);
    }
  }

  private void takeCutOffs(JsonNode members, long at) {
    List<JsonNode> cutOff =
        members
            .valueStream()
            .filter(member -> !member.required("storage_reachable").asBoolean())
            .toList();
    if (cutOff.size() < members.size()) {
      cutOff.forEach(member -> history.add(new Entry.CutOff(at, member.required("name").asText())));
    }
  }
}
