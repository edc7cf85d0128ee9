package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.AddCommand.NewItem;
import io.querator.queue.model.Unique;
import io.querator.storage.Micros;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.TenantRule;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Subqueue;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [LoopHarness] whose items are texts of the form `tenant/group/name`, with `!` at the end for
/// the first priority. A group of the form `group:key` gives the item a unique key.
public final class FlowHarness {
  public static final Duration EXPIRY = Duration.ofHours(1);

  public final LoopHarness loop;

  public FlowHarness(QueueSettings settings, PartitionLimits limits) {
    loop = new LoopHarness(settings, limits, 100_000);
  }

  public FlowHarness(Flow flow, PartitionLimits limits) {
    this(settings(flow), limits);
  }

  public FlowHarness(Flow flow) {
    this(flow, PartitionLimits.DEFAULT);
  }

  public static QueueSettings settings(Flow flow) {
    return new QueueSettings(
        "", Duration.ofMinutes(1), EXPIRY, 0, "dead", RetryRule.NONE, false, flow);
  }

  public static Flow tenants(TenantRule... rules) {
    return new Flow(Duration.ZERO, FlowLimit.NONE, 0, List.of(rules));
  }

  public static ItemContent content(String text) {
    String[] parts = text.split("/", -1);
    int priority = text.endsWith("!") ? Subqueue.PRIORITY_FIRST : Subqueue.PRIORITY_NORMAL;
    String[] group = (parts[1] + ":").split(":", -1);
    return LoopHarness.content(text, "")
        .with(ItemExtra.NONE.with(new ItemFlow(priority, parts[0], group[0], group[1])));
  }

  public static List<String> texts(List<LeasedItem> items) {
    return items.stream().map(LoopHarness::payload).toList();
  }

  public static List<ItemId> ids(List<LeasedItem> items) {
    return items.stream().map(LeasedItem::id).toList();
  }

  public <R> R ask(Command<R> command) {
    Outcome<R> outcome = loop.call(command);
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done<R>) outcome).value();
  }

  public Produced produce(String... texts) {
    return produce(null, Duration.ZERO, texts);
  }

  public Produced produce(@Nullable Unique unique, Duration delay, String... texts) {
    long now = loop.clock.micros();
    List<NewItem> items =
        Stream.of(texts)
            .map(text -> new NewItem(content(text), now + Micros.of(delay), unique))
            .toList();
    return ask(new AddCommand.Produce(items, now, null, true));
  }

  /// @param pattern has `#` for the number
  public void produce(int count, String pattern) {
    produce(
        IntStream.range(0, count)
            .mapToObj(i -> pattern.replace("#", "" + i))
            .toArray(String[]::new));
  }

  /// @return those that were not leased any more
  public List<ItemId> complete(List<LeasedItem> items) {
    return items.isEmpty() ? List.of() : ask(new LeaseCommand.Complete(ids(items), true));
  }

  public void retry(LeasedItem item, Duration delay) {
    long at = loop.clock.micros() + Micros.of(delay);
    assertThat(
            ask(
                new LeaseCommand.Retry(
                    List.of(new LeaseCommand.RetryItem(item.id(), at, false, "broken")))))
        .isEmpty();
  }

  /// Leases and completes up to `batch` items.
  public List<String> work(int batch) {
    List<LeasedItem> items = loop.lease(batch);
    assertThat(complete(items)).isEmpty();
    return texts(items);
  }

  /// Works until nothing may go.
  public List<String> workOff(int batch) {
    return Stream.generate(() -> work(batch))
        .takeWhile(done -> !done.isEmpty())
        .flatMap(List::stream)
        .toList();
  }
}
