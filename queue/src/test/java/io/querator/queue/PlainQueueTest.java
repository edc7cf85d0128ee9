package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.Batch;
import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StoredLease;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A queue without flow control makes the recorded calls of its store and no more, and gives the
/// same items under the same ids. The `PlainStatementsTest`s of the stores compare the SQL.
///
/// After a change that is meant, copy `target/plain-queue.txt` over the recorded file.
final class PlainQueueTest {
  private static final String FILE = "plain-queue.txt";
  private static final Duration DELAY = Duration.ofSeconds(2);
  private static final Duration EXPIRY = Duration.ofMinutes(5);

  private final LoopHarness loop =
      new LoopHarness(
          new QueueSettings(LoopHarness.LEASE, EXPIRY, 0, "dead"), LoopHarness.small(4, 4), 100);
  private final List<String> lines = new ArrayList<>();

  @Test
  void doesWhatWasRecorded() throws IOException {
    loop.aroundStore = this::recorded;
    restart();

    produce("a", 10, Command.AT_ONCE);
    produce("b", 2, later());
    ask(new LeaseCommand.Complete(lease(2)));
    List<ItemId> failed = lease(3);
    ask(
        new LeaseCommand.Retry(
            List.of(
                new LeaseCommand.RetryItem(failed.get(0), Command.AT_ONCE, false),
                new LeaseCommand.RetryItem(failed.get(1), later(), false),
                new LeaseCommand.RetryItem(failed.get(2), Command.AT_ONCE, true))));
    ask(new LeaseCommand.Release(lease(1), 0));
    lease(2);
    restart();
    pass(DELAY);
    pass(LoopHarness.LEASE);
    ask(new LeaseCommand.Complete(lease(8)));
    ask(
        new AddCommand.Produce(
            LoopHarness.items("keyed"),
            loop.clock.micros(),
            new AddCommand.RequestKey(KeyHash.of('i', "key"), KeyHash.of('r', "request"))));
    pass(EXPIRY);
    produce("c", 6, Command.AT_ONCE);
    produce("d", 1, later());
    ask(new RemovalCommand.Clear(true, true, false));
    restart();

    assertThat(Files.write(Path.of("target", FILE), lines))
        .hasSameTextualContentAs(Path.of("src/test/resources", FILE));
  }

  private long later() {
    return loop.clock.micros() + Micros.of(DELAY);
  }

  private void restart() {
    lines.add("Restart");
    loop.restart();
    loop.settle();
  }

  private void pass(Duration time) {
    lines.add("Wait " + time);
    loop.advance(time);
  }

  private void produce(String name, int count, long at) {
    List<AddCommand.NewItem> items =
        IntStream.range(0, count)
            .mapToObj(i -> new AddCommand.NewItem(LoopHarness.content(name + i, ""), at))
            .toList();
    ask(new AddCommand.Produce(items, loop.clock.micros(), null));
  }

  private void ask(Command<?> command) {
    lines.add(command.getClass().getSimpleName());
    assertThat(loop.call(command)).isInstanceOf(Outcome.Done.class);
    loop.settle();
  }

  private List<ItemId> lease(int batch) {
    lines.add("Lease " + batch);
    List<LeasedItem> items = loop.lease(batch);
    items.forEach(item ->
        lines.add(
            "  -> %s %s attempt %s"
                .formatted(LoopHarness.payload(item), item.id(), item.attempts())));
    return items.stream().map(LeasedItem::id).toList();
  }

  private PartitionStore recorded(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              switch (method.getName()) {
                case "commit" -> ((List<?>) arguments[0]).forEach(batch -> record((Batch) batch));
                case "limits",
                    "server",
                    "setupRisks",
                    "snapshot",
                    "hashCode",
                    "equals" -> {} // these ask no database
                default -> lines.add("  " + method.getName());
              }
              return method.invoke(store, arguments);
            });
  }

  private void record(Batch batch) {
    lines.add("  commit");
    record("items", batch.items().stream().map(StoredItem::position).toList());
    record(
        "extras",
        batch.items().stream()
            .filter(item -> item.content().extra() != null)
            .map(StoredItem::position)
            .toList());
    record("moves", batch.moves().stream().map(move -> move.from() + " to " + move.to()).toList());
    record("removed", Arrays.stream(batch.removed()).boxed().toList());
    record("leases", batch.leases().stream().map(StoredLease::id).toList());
    record("ended leases", Arrays.stream(batch.endedLeases()).boxed().toList());
    record("keys", batch.keys().stream().map(KeyEntry::first).toList());
    record("removed keys", batch.removedKeys());
    record("marks", Stream.ofNullable(batch.lowWater()).toList());
  }

  private void record(String part, List<?> rows) {
    if (!rows.isEmpty()) {
      lines.add("    " + part + " " + rows);
    }
  }
}
