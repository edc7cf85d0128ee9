package io.querator.cli.item;

import io.querator.cli.ExitStatus;
import io.querator.cli.shell.CommandFailure;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItemsFindRequest;
import io.querator.client.release.AfterOutbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds items by their current id, their origin or their alias.
public record ItemLookup(QueratorClient client, String queue) {
  /// @return empty if the queue has no such item
  public Optional<QueueItem> find(String id) {
    return find(StorageItemsFindRequest.newBuilder().setId(id), id);
  }

  private Optional<QueueItem> find(StorageItemsFindRequest.Builder request, String name) {
    try {
      return Optional.of(client.findItem(request.setQueueName(queue).build()));
    } catch (QueratorException e) {
      if (String.valueOf(e.getMessage()).contains("'" + name + "' does not exist")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// @throws CommandFailure if no item has the alias
  String originOf(String alias) {
    return AfterOutbox.call(
            true,
            after ->
                find(
                    StorageItemsFindRequest.newBuilder().setAlias(alias).setAfterOutbox(after),
                    alias))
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
