package io.querator.cli.item;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItemsFindRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Finds items by their current id, their origin or their alias.
public record ItemLookup(QueratorClient client, String queue) {
  /// @return empty if the queue itself has no such item
  public Optional<QueueItem> find(String id) {
    return findOrDeadLetter(id).filter(found -> !isInDeadQueue(found));
  }

  /// A kept record has no `dead_from`, and an item that has yet to move has another phase.
  private boolean isInDeadQueue(QueueItem found) {
    return found.getItem().getPhase().equals("dead") && found.getItem().getDeadFrom().equals(queue);
  }

  /// Like [#find], and also finds a dead item that only the dead-letter queue has.
  public Optional<QueueItem> findOrDeadLetter(String id) {
    var request = StorageItemsFindRequest.newBuilder().setQueueName(queue).setId(id);
    return ifFound(() -> client.findItem(request.build()));
  }

  private static Optional<QueueItem> ifFound(Supplier<QueueItem> call) {
    try {
      return Optional.of(call.get());
    } catch (QueratorException e) {
      if (e.is(RefusalCode.NO_ITEM)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// @throws CommandFailure if no item has the alias
  String originOf(String alias) {
    var request = StorageItemsFindRequest.newBuilder().setQueueName(queue).setAlias(alias);
    return ifFound(() -> client.findItem(request.setAfterOutbox(true).build()))
        .map(found -> found.getItem().getOrigin())
        .orElseThrow(() ->
            new CommandFailure(ExitStatus.FAILED, queue + " has no item with the alias " + alias));
  }

  /// @throws CommandFailure with all the ids for which the queue has no item
  public List<QueueItem> require(List<String> ids) {
    List<QueueItem> found = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    ids.forEach(id -> find(id).ifPresentOrElse(found::add, () -> missing.add(id)));
    if (!missing.isEmpty()) {
      throw new CommandFailure(
          ExitStatus.FAILED,
          "%s has no item %s, so nothing was changed. An item gets a new id with each retry; its origin always finds it"
              .formatted(queue, String.join(", ", missing)));
    }
    return found;
  }
}
