package io.querator.service.lease;

import io.querator.cluster.NodeId;
import io.querator.queue.LeaseCommand.GiveBack;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Remembers the leases granted to other nodes, by request number, until such a node reports that
/// it has the response or withdraws its request. Thread-safe.
final class RemoteLeaseLog {
  /// Above this many items, the oldest leases are forgotten. They can then expire, but no longer be
  /// withdrawn.
  private static final int ITEMS_MAX = 100_000;

  private static final Told WITHDRAWN = new Told("", new GiveBack(List.of(), 0, 0));

  private final Map<Request, Told> requests = new LinkedHashMap<>();
  private int items;

  private record Request(NodeId from, long number) {}

  /// A lease, and the name of its queue.
  record Told(String queue, GiveBack lease) {}

  /// Records a lease before the response is sent to `from`.
  ///
  /// @return false if the request was already withdrawn, so the caller must release the items
  synchronized boolean tell(NodeId from, long number, Told lease) {
    Request request = new Request(from, number);
    if (remove(request) != null) {
      return false;
    }
    remember(request, lease);
    return true;
  }

  /// Withdraws a request for which `from` got no response.
  ///
  /// @return the lease to release, or null if there is none; [#tell] then rejects a late one
  synchronized @Nullable Told withdraw(NodeId from, long number) {
    Request request = new Request(from, number);
    Told told = remove(request);
    if (told == null || told == WITHDRAWN) {
      remember(request, WITHDRAWN);
      return null;
    }
    return told;
  }

  /// Forgets requests that `from` will not withdraw.
  synchronized void forget(NodeId from, List<Long> numbers) {
    numbers.forEach(number -> remove(new Request(from, number)));
  }

  private void remember(Request request, Told told) {
    requests.put(request, told);
    items += told.lease().items();
    Iterator<Told> oldest = requests.values().iterator();
    while (items > ITEMS_MAX) {
      items -= oldest.next().lease().items();
      oldest.remove();
    }
  }

  private @Nullable Told remove(Request request) {
    Told told = requests.remove(request);
    items -= told == null ? 0 : told.lease().items();
    return told;
  }
}
