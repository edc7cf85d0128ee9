package io.querator.connectors.outbox;

import static java.util.Objects.requireNonNull;

import io.querator.api.Refusals;
import io.querator.api.outbox.LocalOutboxes;
import io.querator.api.outbox.OutboxCalls;
import io.querator.client.message.Outbox;
import io.querator.queue.budget.MemoryPool;
import io.querator.storage.outbox.OutboxTable;
import io.querator.storage.state.BatchId;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// Drains the configured outboxes. Thread-safe.
///
/// All nodes have the same outboxes, and each outbox is drained by the live node with the highest
/// rendezvous score for its name. Two nodes may both believe that they are that node, which is
/// harmless: the choice only avoids wasted work.
public final class Outboxes implements LocalOutboxes, AutoCloseable {

  private final OutboxCalls calls;
  private final Map<String, OutboxSource> sources = new TreeMap<>();
  private final Map<String, DrainThread> threads = new HashMap<>();
  private final List<PendingRows> pending;

  /// Create this before the node's service starts, because draining partitions depend on it.
  public Outboxes(
      List<OutboxSource> configured, OutboxCalls calls, MemoryPool pool, InstantSource clock) {
    this.calls = calls;
    pending = configured.stream().map(PendingRows::new).toList();
    SecureRandom random = new SecureRandom();
    for (OutboxSource source : configured) {
      Drainer.Context context =
          new Drainer.Context(
              source.rules(),
              calls,
              pool,
              Thread::startVirtualThread,
              clock,
              random::nextLong,
              new AtomicLong());
      sources.put(source.name(), source);
      threads.put(
          source.name(),
          new DrainThread(source, context, () -> drainer(source.name()).equals(calls.node())));
    }
    calls.keepReceiptsUntil(this::isClosed);
  }

  public void start() {
    if (!calls.isOnHold()) {
      threads.values().forEach(DrainThread::start);
    }
  }

  /// Returns the name of the node that drains an outbox, or an empty string if none does.
  private String drainer(String outbox) {
    return calls.nodes().stream().max(Comparator.comparing(node -> score(outbox, node))).orElse("");
  }

  private static UUID score(String outbox, String node) {
    return UUID.nameUUIDFromBytes((outbox + " " + node).getBytes(StandardCharsets.UTF_8));
  }

  /// A name that is not configured may be the former name of any outbox.
  private boolean isClosed(String outbox, BatchId batch) {
    OutboxSource named = sources.get(outbox);
    Collection<OutboxSource> candidates = named == null ? sources.values() : List.of(named);
    return candidates.stream().allMatch(source -> !calls.isOnHold() && isClosed(source, batch));
  }

  private static boolean isClosed(OutboxSource source, BatchId batch) {
    try (OutboxTable table = source.connector().get()) {
      return Drainer.isClosed(table, batch);
    }
  }

  @Override
  public void awaitRows(String namespace, String queue, Duration timeout) {
    long begun = System.nanoTime();
    for (PendingRows rows : pending) {
      if (rows.source.rules().mayFeed(namespace, queue)) {
        if (calls.isOnHold()) {
          throw Refusals.outboxBehind("the outbox is " + OutboxTable.ON_HOLD);
        }
        rows.await(queue, timeout.minusNanos(System.nanoTime() - begun));
      }
    }
  }

  @Override
  public List<Outbox> statuses() {
    return sources.values().stream().map(this::status).toList();
  }

  private Outbox status(OutboxSource source) {
    String node = drainer(source.name());
    Outbox.Builder status =
        node.equals(calls.node()) ? thread(source.name()).status() : Outbox.newBuilder();
    if (node.isEmpty()) {
      status.setError("this node has not joined its cluster yet");
    } else if (calls.isOnHold() && node.equals(calls.node())) {
      status.clear().setError(OutboxTable.ON_HOLD);
    }
    source.rules().namespaces().forEach(pattern -> status.addNamespaces(pattern.text()));
    source.rules().queues().forEach(pattern -> status.addQueues(pattern.text()));
    return status.setName(source.name()).setNode(node).setTable(source.table().toString()).build();
  }

  /// Returns the outboxes that this node drains, and those that no node drains.
  public List<Outbox> ownStatuses() {
    return statuses().stream()
        .filter(one -> one.getNode().isEmpty() || one.getNode().equals(calls.node()))
        .toList();
  }

  /// Returns how many rows this process has moved to their queues, by outbox.
  public Map<String, Long> producedRows() {
    return sources.keySet().stream()
        .collect(Collectors.toMap(name -> name, name -> thread(name).produced()));
  }

  private DrainThread thread(String outbox) {
    return requireNonNull(threads.get(outbox));
  }

  /// Lets the current rounds end, so that they usually leave no open parts.
  @Override
  public void close() {
    pending.forEach(PendingRows::close);
    threads.values().forEach(DrainThread::requestStop);
    try {
      for (DrainThread thread : threads.values()) {
        thread.awaitStop();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
