package io.querator.node.page;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cluster.Failover;
import io.querator.cluster.Failures;
import io.querator.cluster.Member;
import io.querator.cluster.NodeId;
import io.querator.cluster.NodeLoad;
import io.querator.cluster.Ownership;
import io.querator.cluster.OwnershipView;
import io.querator.cluster.member.ClusterMember;
import io.querator.cluster.member.FailoverTimes;
import io.querator.node.health.HealthAnswer;
import io.querator.node.http.Page;
import io.querator.service.Queues;
import io.querator.service.ServedQueue;
import io.querator.service.finding.Finding;
import io.querator.service.health.ClusterFindings;
import io.querator.service.health.NodeLoads;
import io.querator.service.health.SeedStatus;
import io.querator.service.ownership.MissingPartitions;
import io.querator.storage.PartitionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// `GET /cluster`: this node's view of the members, the partition owners and all findings.
public final class ClusterPage {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final String TYPE = "application/json";
  private static final int OK = 200;
  private static final int STARTING = 503;

  private ClusterPage() {}

  /// Returns the response for a node that has not joined the cluster yet.
  public static Page.Content starting(String node, List<Finding> own) {
    ObjectNode page = JSON.objectNode().put("state", "starting");
    ArrayNode findings = page.putArray("findings");
    own.forEach(one -> findings.add(finding(node, one)));
    return Page.Content.json(STARTING, TYPE, page);
  }

  /// @param health this node's health report
  public static Page.Content of(
      ClusterMember member,
      Queues queues,
      ClusterFindings cluster,
      MissingPartitions missing,
      HealthAnswer health) {
    OwnershipView view = member.view();
    ObjectNode page =
        JSON.objectNode()
            .put("node", member.node().value())
            .put("leader", member.leader().map(NodeId::value).orElse(null))
            .put("generation", view.generation())
            .put("moves", view.moves())
            .put(
                "feature_level",
                view.members().stream().mapToInt(Member::featureLevel).min().orElse(0));
    SeedStatus seeds = cluster.seeds();
    seeds.seeds().stream().map(NodeId::value).forEach(page.putArray("seeds")::add);
    seeds.missing().stream().map(NodeId::value).forEach(page.putArray("missing_seeds")::add);
    page.put("seed_failures_tolerated", seeds.failuresTolerated());
    ObjectNode problems = page.putObject("missing_partitions");
    missing.problems().forEach(problems::put);
    page.putPOJO("health", health);
    ArrayNode findings = page.putArray("findings");
    cluster.all().forEach(one -> findings.add(finding(one.node().value(), one.finding())));
    ArrayNode nodes = page.putArray("nodes");
    NodeLoads loads = cluster.loads();
    long now = member.now();
    for (Member one : view.members()) {
      ObjectNode node = node(one, member, view).put("reachable", !cluster.isUnreachable(one.id()));
      view.exclusion(one, now).ifPresent(failures -> node.set("excluded", excluded(failures, now)));
      NodeLoad load = loads.byNode().get(one.id());
      nodes.add(load == null ? node : node.set("load", load(load, loads)));
    }
    ArrayNode failovers = page.putArray("failovers");
    view.failovers().reversed().forEach(one -> failovers.add(failover(one, member.timing(one))));
    ArrayNode partitions = page.putArray("partitions");
    Map<PartitionKey, ObjectNode> named = named(queues);
    view.partitions().forEach(one -> partitions.add(partition(one, now, named)));
    return Page.Content.json(OK, TYPE, page);
  }

  /// Has the fields of the API's `NodeFinding`.
  private static ObjectNode finding(String node, Finding finding) {
    return JSON.objectNode()
        .put("kind", finding.kind())
        .put("critical", finding.critical())
        .put("node", node)
        .put("storage", finding.storage())
        .put("queue_name", finding.queue())
        .put("partition", finding.partition())
        .put("cause", finding.cause())
        .put("remedy", finding.remedy())
        .put("seconds", seconds(finding.age().toMillis()));
  }

  private static ObjectNode node(Member member, ClusterMember asked, OwnershipView view) {
    return JSON.objectNode()
        .put("name", member.id().value())
        .put("state", view.draining().contains(member.id()) ? "draining" : "active")
        .put("raft_role", raftRole(member.id(), asked))
        .put("incarnation", member.incarnation().toString())
        .put("version", member.version())
        .put("api", member.api())
        .put("peer", member.peer())
        .put("storage_reachable", member.storageReachable())
        .put("feature_level", member.featureLevel())
        .put(
            "partitions",
            view.partitions().stream().filter(one -> member.id().equals(one.owner())).count());
  }

  private static ObjectNode excluded(Failures failures, long now) {
    return JSON.objectNode()
        .put("failures", failures.count())
        .put("seconds_left", seconds(failures.until() - now));
  }

  private static ObjectNode load(NodeLoad load, NodeLoads loads) {
    ObjectNode json =
        JSON.objectNode()
            .put("processors", rounded(load.processors()))
            .put("use", rounded(load.use()));
    ArrayNode queues = json.putArray("queues");
    loads
        .busiestQueues(load)
        .forEach(one ->
            queues.addObject().put("queue_name", one.queue()).put("use", rounded(one.use())));
    return json;
  }

  private static double rounded(double value) {
    return Math.round(value * 1_000) / 1_000.0;
  }

  /// Only seed nodes take part in Raft.
  private static String raftRole(NodeId node, ClusterMember asked) {
    if (!asked.isSeed(node)) {
      return "none";
    }
    return asked.leader().filter(node::equals).isPresent() ? "leader" : "follower";
  }

  private static ObjectNode failover(Failover failover, FailoverTimes.Timing timing) {
    return JSON.objectNode()
        .put("node", failover.node().value())
        .put("cause", failover.cause().name().toLowerCase(Locale.ROOT))
        .put("seconds_ago", seconds(timing.age().toMillis()))
        .put("seconds", seconds(timing.duration().toMillis()))
        .put("partitions", failover.partitions())
        .put("not_served_yet", failover.waiting().size());
  }

  private static double seconds(long millis) {
    return Math.max(0, millis) / 1_000.0;
  }

  private static Map<PartitionKey, ObjectNode> named(Queues queues) {
    Map<PartitionKey, ObjectNode> named = new HashMap<>();
    for (ServedQueue queue : queues.all()) {
      queue
          .partitions()
          .forEach(slot ->
              named.put(
                  slot.key(),
                  JSON.objectNode()
                      .put("queue_name", queue.name())
                      .put("partition", slot.index())
                      .put("storage", slot.record().storage())
                      .put("failing", slot.isReportedFailing())));
    }
    return named;
  }

  private static ObjectNode partition(
      Ownership partition, long now, Map<PartitionKey, ObjectNode> named) {
    ObjectNode name = named.get(partition.key());
    ObjectNode node = name == null ? JSON.objectNode() : name;
    NodeId owner = partition.owner();
    NodeId next = partition.next();
    node.put("key", partition.key().toString())
        .put("state", partition.state().name().toLowerCase(Locale.ROOT))
        .put("owner", owner == null ? null : owner.value())
        .put("epoch", partition.epoch())
        .put("seconds_in_state", seconds(now - partition.since()));
    return next == null ? node : node.put("moves_to", next.value());
  }
}
