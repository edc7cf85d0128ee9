package io.querator.queue;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.chain.ChainReader;
import io.querator.queue.model.Transfer;
import io.querator.queue.model.TransferItem;
import io.querator.queue.model.TransferTarget;
import io.querator.queue.transfer.legacy.LegacyTransfers.Delivery;
import io.querator.storage.Batch;
import io.querator.storage.PartitionKey;
import io.querator.storage.PartitionStore;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.RowState;
import io.querator.storage.state.BatchId;
import io.querator.storage.state.JobFormatMark;
import io.querator.storage.state.JoinRecord;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The results of a join in the partition of its job, and the reads and rows that they cost.
final class JoinsTest {
  private static final Set<String> WITHOUT_DATABASE =
      Set.of("limits", "server", "setupRisks", "hashCode", "equals");
  private static final PartitionKey OTHER = new PartitionKey(9);
  private static final TransferTarget OTHER_QUEUE = new TransferTarget("parts", 0);
  private static final TransferTarget OWN_QUEUE = new TransferTarget("", 0);

  private final FlowHarness flow = new FlowHarness(Flow.NONE);
  private final LoopHarness harness = flow.loop;
  private final List<String> reads = new ArrayList<>();
  private final List<RowState> inserted = new ArrayList<>();
  private int batches;

  /// A job that waits for its parts.
  private record Parent(ItemId origin, long join) {
    PartReport report(int part, String result) {
      return new PartReport(
          origin.toString(),
          join,
          part,
          "id" + part,
          ItemChain.Ending.completed(result),
          "",
          "parts",
          0);
    }

    PartReport failure(int part) {
      return new PartReport(
          origin.toString(), join, part, "", ItemChain.Ending.failed("no_queue"), "", "parts", 0);
    }
  }

  JoinsTest() {
    harness.aroundStore = this::recorded;
    harness.restart();
  }

  @Test
  void aJoinWithPartsInAnotherQueueStoresTheirResultsInOneRow() {
    Parent parent = split(100, OTHER_QUEUE, OTHER);
    reads.clear();

    report(IntStream.range(0, 100), part -> parent.report(part, "r" + part));
    LeasedItem job = harness.lease(1).getFirst();
    List<PartReport> results = leasedParts(job, 0, 1_000);
    flow.complete(List.of(job));

    assertThat(results).map(one -> one.ending().result()).isEqualTo(numbered("r", 100));
    assertThat(insertedRows())
        .isEqualTo(Map.of(RowState.QUEUED, 1L, RowState.OUTGOING, 100L, RowState.PART_RESULT, 1L));
    // Waking the job, leasing it, its results, and completing it.
    assertThat(reads).containsExactly("extras", "items", "subqueue", "extras");
  }

  @Test
  void aJoinWithinOnePartitionNeedsNoTransfer() {
    split(100, OWN_QUEUE, LoopHarness.KEY);
    reads.clear();

    completeWithResults(harness.lease(100));
    LeasedItem job = harness.lease(1).getFirst();
    List<PartReport> results = leasedParts(job, 0, 1_000);
    flow.complete(List.of(job));

    assertThat(results).map(one -> one.ending().result()).isEqualTo(numbered("", 100));
    assertThat(insertedRows()).isEqualTo(Map.of(RowState.QUEUED, 101L, RowState.PART_RESULT, 1L));
    assertThat(reads).containsExactly("extras", "extras", "items", "subqueue", "extras");
    assertThat(harness.storedState(StateKind.TRANSFER_BATCH)).isEmpty();
  }

  @Test
  void partsWaitAsOutgoingRowsWhileTheirOwnQueueIsUnavailable() {
    harness.redelivery = _ -> Delivery.FAILED;

    split(3, OWN_QUEUE, LoopHarness.KEY);

    assertThat(insertedRows()).isEqualTo(Map.of(RowState.QUEUED, 1L, RowState.OUTGOING, 3L));
  }

  @Test
  void sendsTheReportsForJobsThatDoNotFitIntoTheTurn() {
    harness.recipient = harness::call;
    String large = "//" + "x".repeat(1 << 20);
    for (int i = 0; i < 20; i++) {
      flow.produce(large);
    }
    List<LeasedItem> jobs = new ArrayList<>();
    while (jobs.size() < 20) {
      jobs.addAll(harness.lease(1));
    }
    jobs.forEach(job -> split(job, 1, OWN_QUEUE, LoopHarness.KEY));

    completeWithResults(harness.lease(20));
    harness.settle();

    assertThat(insertedRows().get(RowState.OUTGOING)).isBetween(1L, 19L);
    assertThat(harness.storedRows()).filteredOn(ItemHead::isQueued).hasSize(20);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 128, 1_000})
  void listsResultsInOrderThatArrivedInAnyOrderAndInBothForms(int limit) {
    Parent parent = split(300, OTHER_QUEUE, OTHER);
    IntFunction<PartReport> ofPart = part -> parent.report(part, "r" + part);
    harness.allNodesAreNew = false;
    report(IntStream.range(0, 300).filter(part -> part % 3 == 1), ofPart);
    assertThat(insertedRows()).containsEntry(RowState.PART_RESULT, 100L);
    assertThat(marks()).doesNotContain(JobFormatMark.COMPACT_CHAINS.key().name());

    harness.allNodesAreNew = true;
    harness.restart();
    report(IntStream.range(0, 300).map(part -> 299 - part).filter(part -> part % 3 == 2), ofPart);
    report(IntStream.range(0, 300).filter(part -> part % 3 == 0), ofPart);
    LeasedItem job = harness.lease(1).getFirst();

    assertThat(insertedRows()).containsEntry(RowState.PART_RESULT, 106L);
    assertThat(marks()).contains(JobFormatMark.COMPACT_CHAINS.key().name());
    List<PartReport> all = IntStream.range(0, 300).mapToObj(ofPart).toList();
    for (int from = 0; from <= 300; from += limit) {
      List<PartReport> page = all.subList(from, Math.min(300, from + limit));
      assertThat(harness.chains().parts(job.extra(), from, limit)).contains(page);
      assertThat(leasedParts(job, from, limit)).isEqualTo(page);
    }
    assertThat(progress(job).ended().sorted().boxed())
        .isEqualTo(all.stream().map(PartReport::part).toList());
  }

  @Test
  void aPageOfLargeResultsEndsBeforeTheFirstRowThatItLeavesOut() {
    Parent parent = split(200, OTHER_QUEUE, OTHER);
    IntFunction<PartReport> ofPart =
        part -> parent.report(part, part % 2 == 0 ? "small" : "x".repeat(60_000));
    report(IntStream.range(0, 200).filter(part -> part % 2 == 0), ofPart);
    report(IntStream.range(0, 200).filter(part -> part % 2 == 1), ofPart);
    LeasedItem job = harness.lease(1).getFirst();

    List<PartReport> listed = new ArrayList<>(leasedParts(job, 0, 1_000));
    assertThat(listed).hasSizeLessThan(200);
    listed.addAll(leasedParts(job, listed.size(), 1_000));

    assertThat(listed).map(PartReport::part).isEqualTo(IntStream.range(0, 200).boxed().toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countsAPartOnceThatIsReportedTwice(boolean allNodesWereNew) {
    Parent parent = split(200, OTHER_QUEUE, OTHER);
    harness.allNodesAreNew = allNodesWereNew;
    report(IntStream.of(3, 130, 131), part -> parent.report(part, "r"));
    harness.allNodesAreNew = true;

    flow.ask(
        new JobCommand.FailParts(
            List.of(parent.failure(131), parent.failure(132), parent.failure(133))));
    harness.restart();
    report(IntStream.range(0, 200), part -> parent.report(part, "r"));
    LeasedItem job = harness.lease(1).getFirst();

    assertThat(progress(job).counts())
        .extracting(JoinRecord::completed, JoinRecord::failed)
        .containsExactly(198, 2);
    assertThat(progress(job).ended()).hasSize(200).doesNotHaveDuplicates();
  }

  @Test
  void remembersAJoinOnlyWhileItsJobIsLeased() {
    Parent parent = split(1, OTHER_QUEUE, OTHER);
    report(IntStream.of(0), part -> parent.report(part, "r"));
    LeasedItem job = harness.lease(1).getFirst();
    JoinRecord join = leasedJoin(job).orElseThrow();

    flow.ask(new LeaseCommand.Release(List.of(job.id()), 0, 0));
    assertThat(leasedJoin(job)).isEmpty();

    job = harness.lease(1).getFirst();
    assertThat(leasedJoin(job)).contains(join);

    flow.complete(List.of(job));
    harness.advance(Duration.ofSeconds(2));
    assertThat(leasedJoin(job)).isEmpty();
    assertThat(harness.chains().endedParts(join, 0, 1_000, _ -> {})).as("swept results").isEmpty();
  }

  private Parent split(int parts, TransferTarget target, PartitionKey anchor) {
    flow.produce("//parent");
    LeasedItem job = harness.lease(1).getFirst();
    split(job, parts, target, anchor);
    ItemHead waiting =
        harness.storedRows().stream().filter(ItemHead::isScheduled).findAny().orElseThrow();
    return new Parent(job.id(), waiting.position());
  }

  private void split(LeasedItem job, int parts, TransferTarget target, PartitionKey anchor) {
    List<FollowUp> items =
        LoopHarness.items(numbered("", parts).toArray(String[]::new)).stream()
            .map(item -> new FollowUp(target, anchor, item))
            .toList();
    assertThat(flow.ask(new LeaseCommand.Split(job.id(), new SplitRequest(items, "", 0)))).isTrue();
    harness.settle();
  }

  /// Delivers one batch of reports.
  private void report(IntStream parts, IntFunction<PartReport> ofPart) {
    List<Transfer> reports =
        parts
            .mapToObj(part -> new TransferItem("", ofPart.apply(part).encode()))
            .map(item -> new Transfer(Transfer.Reason.REPORT, OWN_QUEUE, item))
            .toList();
    TransferSender sender = new TransferSender("parts", OTHER, TransferSource.REPORTS);
    flow.ask(new TransferCommand.Accept(sender, new BatchId(++batches, 1), reports, null));
  }

  private void completeWithResults(List<LeasedItem> parts) {
    Map<ItemId, Completion> results =
        parts.stream()
            .collect(
                Collectors.toMap(
                    LeasedItem::id, part -> new Completion(LoopHarness.payload(part), List.of())));
    assertThat(flow.ask(new LeaseCommand.Complete(FlowHarness.ids(parts), true, false, results)))
        .isEmpty();
  }

  private Optional<JoinRecord> leasedJoin(LeasedItem job) {
    return flow.ask(new JobCommand.LeasedJoin(job.id()));
  }

  private List<PartReport> leasedParts(LeasedItem job, int from, int limit) {
    return harness
        .chains()
        .endedParts(leasedJoin(job).orElseThrow(), from, limit, _ -> {})
        .orElseThrow()
        .stream()
        .map(ChainReader.EndedPart::report)
        .toList();
  }

  private ChainReader.Progress progress(LeasedItem job) {
    return harness
        .chains()
        .progress(job.extra().origin(), requireNonNull(job.extra().chain().split()))
        .orElseThrow();
  }

  private List<String> marks() {
    return harness.storedState(StateKind.JOB_FORMAT).stream()
        .map(mark -> mark.key().name())
        .toList();
  }

  private Map<RowState, Long> insertedRows() {
    return inserted.stream().collect(Collectors.groupingBy(state -> state, Collectors.counting()));
  }

  private static List<String> numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private PartitionStore recorded(PartitionStore store) {
    return (PartitionStore)
        Proxy.newProxyInstance(
            PartitionStore.class.getClassLoader(),
            new Class<?>[] {PartitionStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("commit")) {
                ((List<?>) arguments[0])
                    .stream()
                        .flatMap(batch -> ((Batch) batch).items().stream())
                        .forEach(row -> inserted.add(row.head().state()));
              } else if (!WITHOUT_DATABASE.contains(method.getName())) {
                reads.add(method.getName());
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
