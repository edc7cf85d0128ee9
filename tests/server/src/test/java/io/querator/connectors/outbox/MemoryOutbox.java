package io.querator.connectors.outbox;

import io.querator.storage.outbox.OutboxRow;
import io.querator.storage.outbox.OutboxState;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.outbox.PagePlan;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An outbox table in memory, which serves any number of connections. Thread-safe.
class MemoryOutbox implements OutboxTable {
  private final TreeMap<Long, OutboxRow> rows = new TreeMap<>();
  private final Map<String, String> errors = new HashMap<>();
  private OutboxState state = OutboxState.INITIAL;
  private long lastId;

  /// Draws an id for a row, which stays invisible until it is committed.
  synchronized OutboxRow insert(String queue, String group, String payload) {
    return new OutboxRow(Long.toString(++lastId), queue, "", payload, group, Instant.EPOCH, "");
  }

  synchronized void commit(List<OutboxRow> inserted) {
    inserted.forEach(row -> rows.put(Long.parseLong(row.id()), row));
  }

  synchronized void commit(String queue, String... payloads) {
    commit(Stream.of(payloads).map(payload -> insert(queue, "", payload)).toList());
  }

  /// The `error` of each row by its payload, or an empty string if it has none.
  synchronized Map<String, String> contents() {
    return rows.values().stream()
        .collect(Collectors.toMap(OutboxRow::payload, row -> errors.getOrDefault(row.id(), "")));
  }

  synchronized void restore(OutboxState earlier) {
    state = earlier;
  }

  @Override
  public synchronized OutboxState state() {
    return state;
  }

  @Override
  public Page read(Set<String> skipped, long rowBytesMax, Memory memory) {
    List<OutboxRow> found = firstRows(skipped);
    List<PagePlan.Head> heads =
        found.stream()
            .map(row -> new PagePlan.Head(row.id(), row.queue(), row.payload().length()))
            .toList();
    return new PagePlan(heads, rowBytesMax).read(found.size() == ROWS_MAX, memory, (_, _) -> found);
  }

  private synchronized List<OutboxRow> firstRows(Set<String> skipped) {
    return rows.values().stream()
        .filter(row -> !errors.containsKey(row.id()) && !skipped.contains(row.queue()))
        .limit(ROWS_MAX)
        .toList();
  }

  @Override
  public synchronized boolean step(Step step) {
    if (state.number() != step.expected()) {
      return false;
    }
    changeRows(step);
    state = step.next();
    return true;
  }

  synchronized void changeRows(Step step) {
    step.deleted().forEach(id -> rows.remove(Long.parseLong(id)));
    errors.putAll(step.refused());
  }

  /// Counts only the waiting rows.
  @Override
  public synchronized List<Count> count() {
    return rows.values().stream()
        .filter(row -> !errors.containsKey(row.id()))
        .collect(Collectors.toMap(OutboxRow::queue, _ -> 1, Integer::sum))
        .entrySet()
        .stream()
        .map(queue -> new Count(queue.getKey(), queue.getValue(), Instant.EPOCH, null))
        .toList();
  }

  @Override
  public synchronized Set<String> waitingIds(String queue, int limit) {
    return rows.values().stream()
        .filter(row -> !errors.containsKey(row.id()) && row.queue().equals(queue))
        .limit(limit)
        .map(OutboxRow::id)
        .collect(Collectors.toSet());
  }

  @Override
  public String refusedQuery() {
    return "";
  }

  @Override
  public void close() {}
}
