package io.querator.api.work;

import io.querator.api.Refusals;
import io.querator.client.message.Reply;
import io.querator.queue.IdTexts;
import io.querator.queue.ItemId;
import io.querator.queue.Produced;
import io.querator.queue.Produced.Result;

/// Converts between the result of a produce command and the response fields that list the items'
/// ids and duplicates.
final class ProducedItems {
  private ProducedItems() {}

  /// @param partition the index of the partition that has stored the items
  static Reply message(int partition, Produced produced) {
    IdTexts texts = new IdTexts();
    Reply.Builder reply =
        Refusals.DONE.toBuilder()
            .setPartition(partition)
            .addAllDuplicates(produced.duplicates())
            .setRepeated(produced.result() == Result.REPEATED);
    produced.ids().forEach(id -> reply.addIds(texts.of(id)));
    return reply.build();
  }

  /// Reads the response to a forwarded request.
  static Produced of(Reply reply) {
    return new Produced(
        reply.getRepeated() ? Result.REPEATED : Result.ADDED,
        reply.getIdsList().stream().map(ItemId::parse).toList(),
        reply.getDuplicatesList());
  }
}
