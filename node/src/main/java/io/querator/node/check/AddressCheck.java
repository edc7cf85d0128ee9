package io.querator.node.check;

import com.google.protobuf.InvalidProtocolBufferException;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.cluster.link.PeerLink;
import io.querator.node.peer.message.Wire;
import io.querator.service.finding.Finding;
import io.querator.service.health.DuplicateNodes;
import io.querator.storage.Parallel;
import io.querator.storage.alarm.Sleep;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks that the running seed nodes can call this node. Heartbeats prove only the other
/// direction. One thread calls [#run] before the node joins, and one calls [#recheck] afterwards.
/// Any thread may read the result.
final class AddressCheck {
  static final String SUBJECT = "cluster/call-back";

  /// Twice the time that a seed node waits for this node.
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /// Fewer failures are not reported, because a starting node may be slow to accept connections.
  private static final int FAILURES_MIN = 5;

  /// A seed node that has called within this time is not asked to. Members call each other every
  /// two seconds.
  private static final Duration QUIET = Duration.ofSeconds(3);

  /// How many checks of a member a seed node must have failed before it counts.
  private static final int STRIKES_MIN = 2;

  private static final String KIND = "node_unreachable";
  private static final Logger log = LoggerFactory.getLogger(AddressCheck.class);

  /// @param failure a description of the seed node's failure, or empty if it has no objection
  /// @param namesakeAt the address at which another process with this node's name has answered the
  ///   seed node, or empty
  private record Answer(NodeId seed, String failure, String namesakeAt) {
    boolean failed() {
      return !failure.isEmpty();
    }

    boolean reachedNamesake() {
      return !namesakeAt.isEmpty();
    }
  }

  private record Strikes(int count, Answer last) {}

  private final NodeId node;
  private final List<NodeId> otherSeeds;
  private final int seedCount;
  private final PeerLink link;
  private final LongSupplier clock;
  private final Map<NodeId, Long> calledAt = new ConcurrentHashMap<>();

  /// Owned by the caller of [#recheck].
  private final Map<NodeId, Strikes> strikes = new TreeMap<>();

  private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
  private volatile @Nullable Finding finding;
  private volatile boolean closed;

  /// @param clock like [System#nanoTime()]
  AddressCheck(NodeId node, Set<NodeId> seeds, PeerLink link, LongSupplier clock) {
    this.node = node;
    this.link = link;
    this.clock = clock;
    otherSeeds = seeds.stream().filter(seed -> !seed.equals(node)).sorted().toList();
    seedCount = seeds.size();
    otherSeeds.forEach(seed -> calledAt.put(seed, clock.getAsLong()));
  }

  void calledBy(NodeId other) {
    calledAt.replace(other, clock.getAsLong());
  }

  /// Asks the seed nodes that have not called lately to call this member. Any call from a seed node
  /// counts, so a node that is slow to answer passes.
  ///
  /// @return a critical finding if most seed nodes, and at least two, cannot call this node. If
  ///   fewer cannot, the fault may be theirs, and the finding is a warning
  Optional<Finding> recheck(String address) {
    Wire.CallBack request = Wire.CallBack.newBuilder().setAddress(address).build();
    Map<NodeId, Answer> answers = new HashMap<>();
    ask(otherSeeds.stream().filter(this::isQuiet).toList(), request)
        .forEach(answer -> answers.put(answer.seed(), answer));
    otherSeeds.forEach(
        seed -> strikes.compute(seed, (_, before) -> next(seed, before, answers.get(seed))));
    List<Answer> failures =
        strikes.values().stream()
            .filter(one -> one.count() >= STRIKES_MIN)
            .map(Strikes::last)
            .toList();
    return failures.isEmpty() ? Optional.empty() : Optional.of(explain(failures));
  }

  private Finding explain(List<Answer> failures) {
    boolean critical = failures.size() > Math.max(1, seedCount / 2);
    Optional<Answer> misled = failures.stream().filter(Answer::reachedNamesake).findFirst();
    if (misled.isPresent()) {
      return finding(
          DuplicateNodes.KIND,
          critical,
          "Two running nodes are named %s, and only the one at %s is called by node %s."
              .formatted(node, misled.get().namesakeAt(), misled.get().seed()),
          DuplicateNodes.REMEDY);
    }
    String seeds = failures.stream().map(Answer::failure).collect(Collectors.joining(" and "));
    return finding(
        KIND,
        critical,
        "Node %s cannot be reached by %s.".formatted(node, seeds),
        "Check the firewalls and the network between these nodes, and the address of node %s."
            .formatted(node));
  }

  private static Finding finding(String kind, boolean critical, String cause, String remedy) {
    return critical ? Finding.critical(kind, cause, remedy) : Finding.warning(kind, cause, remedy);
  }

  private boolean isQuiet(NodeId seed) {
    return clock.getAsLong() - calledAt.getOrDefault(seed, 0L) > QUIET.toNanos();
  }

  /// A single missing answer does not clear a seed node's failures, but a seed node that is down
  /// soon stops counting.
  private @Nullable Strikes next(NodeId seed, @Nullable Strikes before, @Nullable Answer answer) {
    int count = before == null ? 0 : before.count();
    if (!isQuiet(seed)) {
      return null;
    }
    if (answer != null && (answer.failed() || answer.reachedNamesake())) {
      return new Strikes(Math.min(count + 1, 2 * STRIKES_MIN), answer);
    }
    return before == null || count <= 1 ? null : new Strikes(count - 1, before.last());
  }

  /// Asks until a seed node has reached this node and none has failed to, or [#close] is called. A
  /// seed node's failure does not count if it cannot call another seed node either.
  ///
  /// @param address the address that this node advertises
  void run(String address) {
    Wire.CallBack request = Wire.CallBack.newBuilder().setAddress(address).build();
    int failedRounds = 0;
    int seedFaultRounds = 0;
    while (!closed) {
      List<Answer> answers = ask(otherSeeds, request);
      String failures =
          answers.stream()
              .filter(Answer::failed)
              .map(Answer::failure)
              .collect(Collectors.joining(" and "));
      seedFaultRounds = areSeedsAtFault(answers, request) ? seedFaultRounds + 1 : 0;
      boolean excused = seedFaultRounds >= FAILURES_MIN;
      if (excused) {
        log.atWarn()
            .addKeyValue("failures", failures)
            .addKeyValue("remedy", "Check the firewall and cluster.seeds of those seed nodes.")
            .log("ignoring seed nodes that can call neither this node nor another seed node");
      }
      if (excused || (failures.isEmpty() && (!answers.isEmpty() || otherSeeds.isEmpty()))) {
        finding = null;
        reached.complete(true);
        return;
      }
      if (!failures.isEmpty() && ++failedRounds >= FAILURES_MIN) {
        report(failures, address);
      }
      Sleep.forDuration(finding == null ? FIRST_PAUSE : PAUSE);
    }
  }

  /// Whether every seed node that has failed also fails to call one that has reached this node.
  private boolean areSeedsAtFault(List<Answer> answers, Wire.CallBack request) {
    List<NodeId> failed = answers.stream().filter(Answer::failed).map(Answer::seed).toList();
    Optional<Answer> working = answers.stream().filter(one -> !one.failed()).findFirst();
    if (failed.isEmpty() || working.isEmpty()) {
      return false;
    }
    Wire.CallBack control = request.toBuilder().setSeed(working.get().seed().value()).build();
    return ask(failed, control).stream().filter(Answer::failed).count() == failed.size();
  }

  private List<Answer> ask(List<NodeId> seeds, Wire.CallBack request) {
    return Parallel.map(seeds, seed -> ask(seed, request)).stream()
        .flatMap(Optional::stream)
        .toList();
  }

  /// Returns nothing if the seed node did not answer.
  private Optional<Answer> ask(NodeId seed, Wire.CallBack request) {
    Long calledBefore = calledAt.get(seed);
    try {
      Wire.CallBackResult result =
          Wire.CallBackResult.parseFrom(link.call(seed, SUBJECT, request.toByteArray(), TIMEOUT));
      if (!result.getError().isEmpty()) {
        String failure =
            "node %s at %s (%s)".formatted(seed, result.getAddress(), result.getError());
        return Optional.of(new Answer(seed, failure, ""));
      }
      // If the seed node's call was answered but has not arrived here, a namesake has answered it.
      boolean elsewhere =
          request.getSeed().isEmpty() && Objects.equals(calledBefore, calledAt.get(seed));
      return Optional.of(new Answer(seed, "", elsewhere ? result.getAddress() : ""));
    } catch (PeerException e) {
      return Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a malformed answer from " + seed, e);
    }
  }

  private void report(String failures, String address) {
    Finding now =
        Finding.critical(
            KIND,
            "Node %s cannot be reached by %s. It advertises %s, and gets no partitions."
                .formatted(node, failures, address),
            "If node %s is a seed node that has moved, put its new address into cluster.seeds on the other nodes, and restart them one at a time. Otherwise check its cluster.listen and cluster.address, and the firewalls on both sides."
                .formatted(node));
    if (finding == null) {
      log.atError()
          .addKeyValue("cause", now.cause())
          .addKeyValue("remedy", now.remedy())
          .log("other nodes cannot reach this node");
    }
    finding = now;
  }

  CompletableFuture<?> whenReached() {
    return reached;
  }

  Optional<Finding> failure() {
    return Optional.ofNullable(finding);
  }

  void close() {
    closed = true;
  }
}
