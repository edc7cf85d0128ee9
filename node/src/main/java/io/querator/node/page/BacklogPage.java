package io.querator.node.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.api.CallAccess;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.client.Permission;
import io.querator.client.message.QueueBacklog;
import io.querator.node.http.Authenticator;
import io.querator.node.http.Page;
import io.querator.node.http.RequestHeaders;
import io.querator.queue.Outcome.Reason;
import io.querator.service.ServedQueue;
import io.querator.service.clusterstats.ClusterStats;
import io.querator.service.routing.PartitionReport;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.stats.QueueStats;
import io.querator.storage.Micros;
import io.querator.storage.url.PercentEncoding;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `GET /v1/backlog/<queue name>`: a queue's backlog, for autoscalers.
///
/// @param source null while the node starts
public record BacklogPage(
    Supplier<BacklogPage.@Nullable Source> source, Authenticator authenticator) implements Page {
  /// The path prefix, which is followed by the queue name.
  public static final String PATH = "/v1/backlog/";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int OK = 200;

  /// Where the page gets its data.
  public record Source(QueueLookup queues, ClusterStats stats, InstantSource calendar) {}

  @Override
  public Content content(RequestHeaders request) {
    Source serving = source.get();
    if (serving == null) {
      throw Refusals.starting();
    }
    String name = decoded(request.path().substring(PATH.length()));
    CallAccess access = authenticator.accessToPage(request, Permission.QUEUE_BACKLOG);
    ServedQueue queue = serving.queues().find(name, access);
    QueueStats stats = serving.stats().of(queue);
    List<Integer> incomplete = incomplete(queue, stats);
    if (stats.partitions().stream().noneMatch(PartitionReport::served)) {
      // Fail instead of reporting zero, so that an autoscaler keeps its current workers.
      throw Refusals.notExecuted(incomplete.getFirst(), Reason.FAILING);
    }
    long now = Micros.of(serving.calendar().instant());
    QueueBacklog backlog = message(stats, incomplete, now);
    return request.wantsProtobuf()
        ? new Content(OK, "application/protobuf", backlog.toByteArray())
        : new Content(OK, "application/json", json(backlog));
  }

  private static String decoded(String part) {
    try {
      return PercentEncoding.decode(part);
    } catch (IllegalArgumentException e) {
      throw Refusals.invalid(
          "queue name is invalid; the path is not percent-encoded UTF-8, in which '%' is %25");
    }
  }

  /// Returns the partitions whose items are partly or entirely missing from the counts.
  private static List<Integer> incomplete(ServedQueue queue, QueueStats stats) {
    Set<Integer> complete =
        stats.partitions().stream()
            .filter(PartitionReport::isComplete)
            .map(PartitionReport::index)
            .collect(Collectors.toSet());
    return queue.partitions().stream()
        .map(PartitionSlot::index)
        .filter(index -> !complete.contains(index))
        .toList();
  }

  private static QueueBacklog message(QueueStats stats, List<Integer> incomplete, long now) {
    long waiting = stats.waiting();
    QueueBacklog.Builder backlog =
        QueueBacklog.newBuilder()
            .setQueueName(stats.queue())
            .setWaiting(clamped(waiting))
            .setLeased(clamped(stats.leased()))
            .setWork(clamped(waiting + stats.leased()))
            .setScheduled(clamped(stats.scheduled()))
            .setRetrying(clamped(stats.retrying().total()))
            .setDueSoon(clamped(stats.dueSoon()))
            .setOldestSeconds(rounded(stats.oldestSeconds(now)))
            .setConsumers(stats.consumers().size())
            .addAllIncomplete(incomplete);
    double rate = stats.recent().completedPerSecond();
    if (rate > 0) {
      backlog.setDrainSeconds(rounded(waiting / rate));
    }
    return backlog.build();
  }

  private static int clamped(long count) {
    return Math.clamp(count, 0, Integer.MAX_VALUE);
  }

  /// Includes fields whose value is 0, because an autoscaler expects its field to be present.
  private static byte[] json(QueueBacklog backlog) {
    ObjectNode page =
        JSON.createObjectNode()
            .put("queue_name", backlog.getQueueName())
            .put("waiting", backlog.getWaiting())
            .put("leased", backlog.getLeased())
            .put("work", backlog.getWork())
            .put("scheduled", backlog.getScheduled())
            .put("due_soon", backlog.getDueSoon())
            .put("oldest_seconds", backlog.getOldestSeconds());
    if (backlog.hasDrainSeconds()) {
      page.put("drain_seconds", backlog.getDrainSeconds());
    }
    page.put("consumers", backlog.getConsumers());
    if (backlog.getRetrying() > 0) {
      page.put("retrying", backlog.getRetrying());
    }
    if (backlog.getIncompleteCount() > 0) {
      ArrayNode partitions = page.putArray("incomplete");
      backlog.getIncompleteList().forEach(partitions::add);
    }
    try {
      return JSON.writeValueAsBytes(page);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a tree of texts and numbers", e);
    }
  }

  /// Rounds to milliseconds.
  private static double rounded(double seconds) {
    return Math.round(seconds * 1_000) / 1_000.0;
  }
}
