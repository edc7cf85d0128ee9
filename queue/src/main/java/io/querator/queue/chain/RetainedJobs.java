package io.querator.queue.chain;

import static java.util.Objects.requireNonNull;

import io.querator.queue.turn.TurnContext;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.KeyKind;
import io.querator.storage.state.redrive.RetainedJobRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Keeps the records of failed jobs, and with them their checkpoints, for their failure handlers.
/// Owned by the partition loop; lives for one turn.
///
/// The [KeptSweep] passes over a kept row that has a [RetainedJobRecord]. Such a row is therefore
/// deleted here, as soon as the handler's job has ended. If that job goes to the dead-letter queue,
/// the row stays for as long as the job can be resumed.
record RetainedJobs(TurnContext turn) {
  /// Bounds the jobs whose records are in memory at a time.
  private static final int PAGE_JOBS = 250;

  void retain(long position) {
    turn.changes().addKey(new RetainedJobRecord(position).encode());
  }

  /// Stops retaining a row, which may not be retained.
  void forget(ItemHead kept) {
    turn.changes().removeKey(new RetainedJobRecord(kept.position()).hash());
  }

  /// Returns the positions of the retained rows among consecutive `rows`. May block.
  Set<Long> among(List<ItemHead> rows) {
    if (!turn.memory().checkpoints.usesLoopAndHandlerFormat()) {
      return Set.of();
    }
    KeyHash after = KeyKind.RETAINED_JOB.numbered(Position.number(rows.getFirst().position()) - 1);
    KeyHash last = new RetainedJobRecord(rows.getLast().position()).hash();
    Set<Long> retained = new HashSet<>();
    List<KeyEntry> page;
    do {
      page = turn.rows().keysBetween(after, last, PAGE_JOBS);
      page.stream()
          .filter(RetainedJobRecord::is)
          .forEach(key -> retained.add(RetainedJobRecord.decode(key).position()));
      after = page.isEmpty() ? last : page.getLast().hash();
    } while (page.size() == PAGE_JOBS);
    return retained;
  }

  /// Releases the failed jobs that these handlers' jobs have retained. Blocks if there are any.
  void release(Stream<JobRecordCleanup.LastRow> handlers) {
    handlers.gather(Gatherers.windowFixed(PAGE_JOBS)).forEach(this::release);
  }

  private void release(List<JobRecordCleanup.LastRow> handlers) {
    KeptDeaths deaths = new KeptDeaths(turn);
    deaths.read(handlers.stream().map(RetainedJobs::failedOrigin));
    for (JobRecordCleanup.LastRow handler : handlers) {
      deaths.of(failedOrigin(handler)).stream()
          .filter(
              kept -> kept.handler() != null && kept.handler().origin().equals(handler.origin()))
          .forEach(kept -> release(kept.head()));
    }
  }

  private void release(ItemHead kept) {
    if (turn.memory().chains.isPastKeep(kept)) {
      turn.chain().deleteKept(kept);
    } else {
      forget(kept);
    }
  }

  private static String failedOrigin(JobRecordCleanup.LastRow handler) {
    return requireNonNull(handler.extra().chain().parent(), "parent").origin();
  }
}
