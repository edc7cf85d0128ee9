package io.querator.cli.job;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.message.QueueCheckpointsResponse;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartGroup;
import io.querator.client.message.QueuePartsRequest;
import io.querator.client.message.QueuePartsResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Reads the checkpoints and the parts of one job. The streams fetch each page when it is needed.
record JobPages(QueratorClient client, String queue, String id) {
  Stream<List<Checkpoint>> checkpoints() {
    QueueCheckpointsRequest first =
        QueueCheckpointsRequest.newBuilder().setQueueName(queue).setId(id).build();
    return Stream.iterate(
            Optional.of(client.checkpoints(first)),
            Optional::isPresent,
            page ->
                page.map(QueueCheckpointsResponse::getNext)
                    .filter(next -> !next.isEmpty())
                    .map(next -> client.checkpoints(first.toBuilder().setPivot(next).build())))
        .map(page -> page.orElseThrow().getItemsList());
  }

  /// @param hidden gets the queues whose parts the key may not see
  Stream<List<QueuePart>> parts(QueuePartsRequest.Builder selection, Set<String> hidden) {
    return Stream.iterate(
        page(selection, hidden).getItemsList(),
        page -> !page.isEmpty(),
        page ->
            page(selection.clone().setPivot(page.getLast().getPart() + 1), hidden).getItemsList());
  }

  Stream<QueuePart> openParts(Set<String> hidden) {
    return parts(QueuePartsRequest.newBuilder().setOpen(true), hidden).flatMap(List::stream);
  }

  List<QueuePartGroup> summary(QueuePartsRequest.Builder selection, Set<String> hidden) {
    return page(selection.clone().setSummary(true).setLimit(1), hidden).getGroupsList();
  }

  private QueuePartsResponse page(QueuePartsRequest.Builder selection, Set<String> hidden) {
    QueuePartsResponse page = client.parts(selection.clone().setQueueName(queue).setId(id).build());
    hidden.addAll(page.getSkippedQueuesList());
    return page;
  }

  static String describeHidden(Set<String> hidden) {
    return "some parts are left out, because the key lacks queue.stats for "
        + String.join(", ", hidden);
  }
}
