package io.querator.node.contract.queue;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.InProcessCluster;
import io.querator.node.contract.JobNodes;
import io.querator.node.contract.TestQueue;
import io.querator.service.routing.PartitionSlot;
import io.querator.storage.CutProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// One node or several in this JVM. Each reaches the first storage through a proxy of its own. They
/// share a proxy to the second storage, which gets partitions only through a move.
final class ProxiedNodes implements AutoCloseable {
  private final List<String> names;
  private final InProcessCluster cluster;
  private final Map<String, CutProxy> proxies = new HashMap<>();
  private final CutProxy second;

  ProxiedNodes(JobNodes.Database database, int count) throws IOException {
    names = List.of("a", "b", "c").subList(0, count);
    cluster = new InProcessCluster(names.toArray(String[]::new));
    List<String> firstFlags = JobNodes.storage(0, database);
    List<String> secondFlags = JobNodes.storage(1, database);
    second = CutProxy.before(String.join(" ", secondFlags));
    for (String name : names) {
      CutProxy proxy = CutProxy.before(String.join(" ", firstFlags));
      proxies.put(name, proxy);
      List<String> flags = new ArrayList<>(List.of("--storages-1-affinity=0"));
      firstFlags.forEach(flag -> flags.add(proxy.through(flag)));
      secondFlags.forEach(flag -> flags.add(second.through(flag)));
      cluster.start(name, flags);
    }
    cluster.awaitStarted(names.toArray(String[]::new));
    for (String name : names) {
      await()
          .atMost(InProcessCluster.PATIENCE)
          .until(() -> cluster.page(name).path("nodes").size() == count);
    }
  }

  List<String> names() {
    return names;
  }

  ApiClient api(String name) {
    return cluster.api(name);
  }

  /// Returns each node in turn.
  ApiClient api(int number) {
    return api(names.get(number % names.size()));
  }

  CutProxy proxy(String name) {
    return Objects.requireNonNull(proxies.get(name));
  }

  CutProxy secondStorage() {
    return second;
  }

  String leader() {
    return page().path("leader").asText();
  }

  /// Returns a node whose outdated definitions do not keep partitions from being assigned, or the
  /// only node.
  String follower() {
    String leader = leader();
    return names.stream().filter(name -> !name.equals(leader)).findFirst().orElse(leader);
  }

  /// Returns the owner of a queue's first partition.
  String owner(TestQueue queue) {
    return page()
        .path("partitions")
        .valueStream()
        .filter(partition -> partition.path("queue_name").asText().equals(queue.name()))
        .findFirst()
        .orElseThrow()
        .path("owner")
        .asText();
  }

  /// Waits until a node serves the partition, and returns that node's slot.
  PartitionSlot slot(TestQueue queue, int index) {
    return await()
        .atMost(InProcessCluster.PATIENCE)
        .until(
            () ->
                names.stream()
                    .map(name -> cluster.service(name).queues().find(queue.name()))
                    .flatMap(served -> served.partitions().stream())
                    .filter(slot -> slot.index() == index && slot.partitionNow() != null)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private JsonNode page() {
    try {
      return cluster.page(names.getFirst());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    cluster.close();
    second.close();
    for (CutProxy proxy : proxies.values()) {
      proxy.close();
    }
  }
}
