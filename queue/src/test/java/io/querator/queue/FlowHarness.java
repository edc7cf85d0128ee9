package io.querator.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.Command.NewItem;
import io.querator.storage.FlowLimit;
import io.querator.storage.ItemContent;
import io.querator.storage.ItemExtra;
import io.querator.storage.ItemFlow;
import io.querator.storage.Micros;
import io.querator.storage.QueueDefinition.Flow;
import io.querator.storage.QueueDefinition.RetryRule;
import io.querator.storage.Strand;
import io.querator.storage.TenantRule;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [LoopHarness] whose items are texts of the form `tenant/group/name`, with `!` at the end for
/// the first priority.
final class FlowHarness {
  static final Duration EXPIRY = Duration.ofHours(1);

  final LoopHarness loop;

  FlowHarness(Flow flow, PartitionLimits limits) {
    loop = new LoopHarness(settings(flow), limits, 100_000);
  }

  FlowHarness(Flow flow) {
    this(flow, PartitionLimits.DEFAULT);
  }

  static QueueSettings settings(Flow flow) {
    return new QueueSettings(
        "", Duration.ofMinutes(1), EXPIRY, 0, "dead", RetryRule.NONE, false, flow);
  }

  static Flow tenants(TenantRule... rules) {
    return new Flow(Duration.ZERO, FlowLimit.NONE, 0, List.of(rules));
  }

  static ItemContent content(String text) {
    String[] parts = text.split("/", -1);
    int priority = text.endsWith("!") ? Strand.PRIORITY_FIRST : Strand.PRIORITY_NORMAL;
    return LoopHarness.content(text, "")
        .with(ItemExtra.NONE.with(new ItemFlow(priority, parts[0], parts[1])));
  }

  static List<String> texts(List<LeasedItem> items) {
    return items.stream().map(LoopHarness::payload).toList();
  }

  static List<ItemId> ids(List<LeasedItem> items) {
    return items.stream().map(LeasedItem::id).toList();
  }

  <R> R ask(Command<R> command) {
    Outcome<R> outcome = loop.call(command);
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done<R>) outcome).value();
  }

  Produced produce(String... texts) {
    return produce(null, Duration.ZERO, texts);
  }

  Produced produce(@Nullable Unique unique, Duration delay, String... texts) {
    long now = loop.clock.micros();
    List<NewItem> items =
        Stream.of(texts)
            .map(text -> new NewItem(content(text), now + Micros.of(delay), unique))
            .toList();
    return ask(new Command.Produce(items, now, null, true));
  }

  /// @param pattern has `#` for the number
  void produce(int count, String pattern) {
    produce(
        IntStream.range(0, count)
            .mapToObj(i -> pattern.replace("#", "" + i))
            .toArray(String[]::new));
  }

  /// @return those that were not leased any more
  List<ItemId> complete(List<LeasedItem> items) {
    return items.isEmpty() ? List.of() : ask(new Command.Complete(ids(items), true));
  }

  void retry(LeasedItem item, Duration delay) {
    long at = loop.clock.micros() + Micros.of(delay);
    assertThat(
            ask(new Command.Retry(List.of(new Command.RetryItem(item.id(), at, false, "broken")))))
        .isEmpty();
  }

  /// Leases and completes up to `batch` items.
  List<String> work(int batch) {
    List<LeasedItem> items = loop.lease(batch);
    assertThat(complete(items)).isEmpty();
    return texts(items);
  }

  /// Works until nothing may go.
  List<String> workOff(int batch) {
    return Stream.generate(() -> work(batch))
        .takeWhile(done -> !done.isEmpty())
        .flatMap(List::stream)
        .toList();
  }
}
