package io.querator.queue.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.queue.LeasedItem;
import io.querator.queue.LoopHarness;
import io.querator.queue.model.TransferTarget;
import io.querator.storage.Batch;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.RowState;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.PartReport;
import io.querator.storage.state.StateKind;
import io.querator.storage.state.redrive.RedriveNotice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What a [RepairHistory] has committed and its workers have seen, and the rules that these facts
/// must obey. A job is named by its payload.
final class RepairLedger {
  /// The memos of splits that require success start with this.
  static final String REQUIRED = "required ";

  int resumedWithResults;
  int repairedParts;
  int notices;
  int refusals;

  private final Set<String> jobs = new HashSet<>();
  private final List<String> completed = new ArrayList<>();
  private final List<String> reports = new ArrayList<>();
  private final Map<String, List<PartReport>> resultsByMemo = new HashMap<>();

  /// For each job, the step and memo at which its next lease must continue.
  private final Map<String, String> expected = new HashMap<>();

  /// @param moved the rows that the batch has moved, as they are stored now
  void committed(Batch batch, List<StoredItem> moved) {
    batch.items().forEach(this::inserted);
    moved.forEach(this::moved);
    if (batch.state().puts().stream()
        .anyMatch(put -> put.key().kind() == StateKind.REFUSED_RESUMES)) {
      refusals++;
    }
  }

  private void inserted(StoredItem row) {
    if (row.head().isUnfinished()) {
      jobs.add(ChainLedger.payload(row.content()));
    } else if (RedriveNotice.is(row.content())) {
      notices++;
    } else if (row.extra().chain().send() != null && row.extra().chain().parent() == null) {
      PartReport report = PartReport.decode(row.content());
      reports.add(report.parent() + "/" + report.join() + "/" + report.part());
    }
  }

  private void moved(StoredItem row) {
    String job = ChainLedger.payload(row.content());
    ItemChain chain = row.extra().chain();
    if (row.head().isKept()) {
      completed.add(job);
      repairedParts += chain.part() != null && isRedriven(chain) ? 1 : 0;
    } else if (row.head().state() == RowState.REDRIVEN) {
      boolean resumes = TransferTarget.of(row.extra().redrivenTo()).resumes();
      expected.put(job, progress(resumes ? chain : ItemChain.NONE));
    } else if (chain.split() != null && chain.split().join() == row.position()) {
      expected.put(job, progress(chain));
    }
  }

  private static boolean isRedriven(ItemChain chain) {
    return chain.events().stream().anyMatch(ItemChain.Event::isRedrive);
  }

  private static String progress(ItemChain chain) {
    return chain.split() == null ? "" : chain.step() + " " + chain.split().memo();
  }

  void leased(LeasedItem item, List<PartReport> results) {
    ItemChain chain = item.extra().chain();
    assertThat(progress(chain))
        .as("the step and memo")
        .isEqualTo(expected.getOrDefault(LoopHarness.payload(item), ""));
    assertThat(chain.events()).as("the order of events").map(ItemChain.Event::at).isSorted();
    ItemChain.Split split = chain.split();
    if (split == null) {
      return;
    }
    assertThat(results)
        .as("the results of the last split")
        .hasSize(split.total())
        .hasSize(split.completed() + split.failed())
        .isEqualTo(resultsByMemo.computeIfAbsent(split.memo(), _ -> results));
    if (split.memo().startsWith(REQUIRED)) {
      assertThat(split.failed()).as("required parts that have reported a death").isZero();
    }
    resumedWithResults += !results.isEmpty() && chain.events().getLast().isRedrive() ? 1 : 0;
  }

  /// A lookup reads a job's live row or its kept record, so the job must have only one of them. A
  /// record in another partition may remain only until the notice about it has arrived.
  static void checkOutcomes(List<SimulatedPartition> partitions) {
    Set<String> announced = new HashSet<>();
    List<String> all = new ArrayList<>();
    for (SimulatedPartition partition : partitions) {
      List<StoredItem> rows = partition.rows();
      rows.stream()
          .map(StoredItem::content)
          .filter(RedriveNotice::is)
          .forEach(notice -> announced.add(RedriveNotice.decode(notice).origin()));
      List<String> origins =
          rows.stream()
              .filter(row -> row.head().isKept() || row.head().isUnfinished())
              .map(row -> row.extra().origin())
              .filter(origin -> !origin.isEmpty())
              .toList();
      assertThat(origins).as("superseded outcomes in one partition").doesNotHaveDuplicates();
      all.addAll(origins);
    }
    all.removeAll(announced);
    assertThat(all).as("superseded outcomes in other partitions").doesNotHaveDuplicates();
  }

  void checkAllHaveCompleted() {
    assertThat(reports).as("each part reports once").doesNotHaveDuplicates();
    assertThat(completed).as("each job completes once").containsExactlyInAnyOrderElementsOf(jobs);
  }
}
