package io.querator.queue.chain;

import io.querator.queue.AddCommand;
import io.querator.queue.ItemId;
import io.querator.queue.turn.IncomingItems;
import io.querator.queue.turn.TurnContext;
import io.querator.storage.catalog.FailureHandler;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.ItemHead;
import java.util.Optional;

/// Adds the jobs of failure handlers. Owned by the partition loop; lives for one turn.
///
/// A handler's job is inserted into the failed job's own partition, by the commit that ends the
/// failed job. No transfer is involved, so each failure gets exactly one. See ADR 63.
///
/// @param enqueueAt when the new jobs become available
record HandlerJobs(TurnContext turn, IncomingItems incoming, long enqueueAt) {
  /// Whether the job's kind decides if it gets a handler. A job that is deleted, or redriven to
  /// another queue, has not failed.
  boolean mayHandle(ItemChain chain, ItemChain.Ending ending) {
    return !turn.settings().keeping().failureHandlers().isEmpty()
        && !ending.isCompleted()
        && !ending.equals(ItemChain.Ending.REMOVED)
        && chain.failedJob() == null;
  }

  /// Adds a job if the kind of `failed` has a handler, and returns the link to it. May block.
  ///
  /// @param failed the row with which the job has failed
  Optional<ItemChain.Handler> add(ItemContent failed, String origin, ItemChain.FailedJob failure) {
    return turn.settings()
        .keeping()
        .failureHandler(failed.kind())
        .map(rule -> add(rule, failed, origin, failure));
  }

  private ItemChain.Handler add(
      FailureHandler rule, ItemContent failed, String origin, ItemChain.FailedJob failure) {
    String queue = turn.settings().queue();
    ItemFlow flow = ItemExtra.waitsWith(failed.extra());
    ItemExtra job = ItemExtra.decode(failed.extra());
    ItemExtra extra =
        ItemExtra.of(job.headers())
            .with(new ItemFlow(flow.priority(), flow.tenant(), ""))
            .with(ItemChain.handling(ItemChain.Parent.of(queue, origin, job, flow), failure));
    ItemContent content =
        new ItemContent(rule.handler(), failed.reference(), failed.encoding(), failed.payload());
    turn.useLoopAndHandlerFormat();
    turn.totals().produced++;
    ItemHead added =
        incoming.insert(new AddCommand.NewItem(content.with(extra), enqueueAt, null), turn.now());
    return new ItemChain.Handler(
        queue, ItemId.of(turn.memory().key(), added).toString(), rule.undoes());
  }
}
