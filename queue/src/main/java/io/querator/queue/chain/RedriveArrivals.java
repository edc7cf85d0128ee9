package io.querator.queue.chain;

import io.querator.queue.ItemId;
import io.querator.queue.model.TransferItem;
import io.querator.queue.transfer.TransferTargets;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.PartitionKey;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.TransferSender;
import io.querator.storage.state.TransferSource;
import io.querator.storage.state.redrive.JobHistory;
import io.querator.storage.state.redrive.KeptJoinRecord;
import io.querator.storage.state.redrive.RedriveNotice;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds redriven jobs to the partition. In a queue with `keep`, each job replaces the kept record
/// of its death in the same commit. Owned by the partition loop; lives for one command.
///
/// A job that arrives with [progress][ItemChain#hasProgress] is to be resumed. The results of its
/// parts and its checkpoints exist exactly as long as that kept record, so the job is accepted only
/// if the record is still here. See ADR 59.
public final class RedriveArrivals {
  private final TurnContext turn;
  private final IncomingItems incoming;
  private final TransferTargets targets;
  private final PartitionKey here;
  private final KeptDeaths deaths;

  public RedriveArrivals(TurnContext turn, IncomingItems incoming, TransferTargets targets) {
    this.turn = turn;
    this.incoming = incoming;
    this.targets = targets;
    here = turn.memory().key();
    deaths = new KeptDeaths(turn);
  }

  /// Returns the partition to which a redrive should return a job: the one in which the job last
  /// died, or else that of its origin. The two differ only if an earlier redrive could not use it.
  ///
  /// @param ofQueue whether a partition belongs to the queue that gets the job
  public static Optional<PartitionKey> partitionOf(ItemExtra job, Predicate<PartitionKey> ofQueue) {
    if (job.origin().isEmpty()) {
      return Optional.empty();
    }
    return new JobHistory(job.chain())
        .lastDeathIn(ofQueue)
        .map(death -> new PartitionKey(death.partition()))
        .or(() -> Optional.of(ItemId.parse(job.origin()).partition()).filter(ofQueue));
  }

  /// Reads the kept records of the jobs. Must be called before [#accepts] and [#add]. May block.
  public void prefetch(Stream<TransferItem> jobs) {
    deaths.read(jobs.map(job -> ItemExtra.decode(job.content().extra()).origin()));
  }

  /// Returns false if the job is to be resumed, and its progress is not here.
  public boolean accepts(TransferItem item) {
    ItemExtra job = ItemExtra.decode(item.content().extra());
    return !job.chain().hasProgress()
        || (turn.settings().keeping().keeps()
            && deaths.of(job.origin()).stream().anyMatch(kept -> hasProgress(kept, job.chain())));
  }

  private boolean hasProgress(KeptDeaths.Row kept, ItemChain job) {
    JobHistory history = new JobHistory(job);
    return job.hasProgress()
        && !turn.memory().chains.isPastKeep(kept.head())
        && history.hasDiedIn(here)
        && history.diedAt(here) == kept.diedAt()
        && Objects.equals(job.split(), kept.split());
  }

  /// Adds a job that this partition [#accepts].
  ///
  /// @return see [IncomingItems#addTransferred]
  public @Nullable ItemHead add(TransferItem item) {
    ItemExtra job = ItemExtra.decode(item.content().extra());
    ItemChain chain = job.chain();
    if (chain.part() != null) {
      turn.memory().chains.use();
    }
    if (!turn.settings().keeping().keeps() && chain.events().isEmpty()) {
      return incoming.addTransferred(item);
    }
    ItemChain after =
        new JobHistory(withDeath(chain.resumed(), deaths.of(job.origin())))
            .redriven(turn.now(), chain.hasProgress());
    ItemHead added =
        incoming.addTransferred(
            new TransferItem(item.sourceId(), item.content().with(job.with(after))));
    if (added != null) {
      deaths.of(job.origin()).forEach(kept -> replace(kept, job));
      notifyFormerPartition(job);
    }
    return added;
  }

  /// Adds the death of a job that was stored without a history of events.
  private ItemChain withDeath(ItemChain chain, List<KeptDeaths.Row> records) {
    JobHistory history = new JobHistory(chain);
    if (records.isEmpty() || history.death().isPresent()) {
      return chain;
    }
    KeptDeaths.Row last = records.getLast();
    return history.died(last.head().placedAt() - turn.memory().clockOffset, last.reason(), here);
  }

  private void replace(KeptDeaths.Row kept, ItemExtra job) {
    new ChainWriter(turn).removeKept(kept.head());
    if (kept.handler() != null) {
      new RetainedJobs(turn).forget(kept.head());
    }
    turn.memory()
        .chains
        .tenants
        .remove(
            kept.head(),
            job.flow().tenant(),
            ItemChain.Ending.failed(kept.reason()),
            turn.changes());
    if (hasProgress(kept, job.chain())) {
      turn.useJobFormat();
      // The join belongs to the running job again, so it must not be deleted with the kept row.
      turn.changes().removeKey(KeptJoinRecord.hash(kept.head().position()));
    }
  }

  private void notifyFormerPartition(ItemExtra job) {
    if (!turn.settings().keeping().keeps()) {
      return;
    }
    String queue = turn.settings().queue();
    partitionOf(
            job,
            key ->
                key.equals(here)
                    || targets.exists(new TransferSender(queue, key, TransferSource.DEAD)))
        .filter(former -> !former.equals(here))
        .ifPresent(former -> {
          RedriveNotice notice =
              new RedriveNotice(job.origin(), new JobHistory(job.chain()).diedAt(former));
          new ChainWriter(turn).report(queue, former.bits(), notice.encode());
        });
  }

  /// Deletes the kept records of jobs that were redriven into other partitions. May block.
  public void arrivedElsewhere(List<RedriveNotice> notices) {
    deaths.read(notices.stream().map(RedriveNotice::origin));
    for (RedriveNotice notice : notices) {
      deaths.of(notice.origin()).stream()
          .filter(kept -> kept.diedAt() <= notice.diedAt())
          .forEach(kept -> turn.chain().deleteKept(kept.head()));
    }
  }
}
