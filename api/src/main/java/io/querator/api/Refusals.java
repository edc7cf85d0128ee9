package io.querator.api;

import io.querator.access.AccessRefusal;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.Reply;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.service.catalog.DefinitionResult;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the error responses that several handlers share, so that their texts are defined in one
/// place.
public final class Refusals {
  public static final Reply DONE = Reply.newBuilder().setCode(ReplyCode.OK.code()).build();

  private static final String SHUTDOWN = "service is shutting down";
  private static final String INTERNAL_ERROR = "internal error, try your request again";
  private static final String NOT_FINISHED =
      "request timeout; the request was not finished in time, try again";
  private static final String SEARCH_TOO_LONG =
      "request timeout; there are too many items to search for one that has moved, ";
  private static final String REDRIVE_RUNNING =
      "' is under way, wait for its end or use redrives.stop";

  private static final Logger log = LoggerFactory.getLogger(Refusals.class);

  private Refusals() {}

  public static ReplyException invalid(String message) {
    return new ReplyException(ReplyCode.BAD_REQUEST, message);
  }

  public static ReplyException invalid(String message, Map<String, String> details) {
    return new ReplyException(ReplyCode.BAD_REQUEST, message, details);
  }

  /// A 400 whose details name the field in JSON, and say how to fix it.
  public static ReplyException invalidField(String message, String field, String advice) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("field", field);
    details.put("advice", advice);
    return invalid(message, details);
  }

  public static ReplyException invalid(RefusalCode why, String message) {
    return new ReplyException(ReplyCode.BAD_REQUEST, why, message);
  }

  /// Returns the result of a successful command, or throws the error that corresponds to its
  /// outcome.
  ///
  /// @param partition the index of the partition that was called
  public static <R> R value(int partition, Outcome<R> outcome) {
    return switch (outcome) {
      case Outcome.Done<R>(var value) -> value;
      case Outcome.NotExecuted<R>(var reason) -> throw notExecuted(partition, reason);
      case Outcome.Unknown<R>(var late) ->
          throw late ? perhapsDone() : storageAway(io.querator.client.Outcome.UNKNOWN);
      case Outcome.Refused<R>(var message) -> {
        log.atWarn()
            .addKeyValue("partition", partition)
            .addKeyValue("message", message)
            .log("the database rejected the data of a request");
        throw invalid("request is invalid; the storage refuses its data");
      }
    };
  }

  public static ReplyException notExecuted(int partition, Reason reason) {
    return switch (reason) {
      case OVERLOADED -> overloaded();
      case TIMEOUT -> retry(RefusalCode.NOT_FINISHED, NOT_FINISHED);
      case FAILING ->
          retry(
              RefusalCode.FAILING,
              "partition not available; partition '" + partition + "' is failing, retry again");
      case MOVED -> new MovedException(partition);
      case DELETED -> ended(RefusalCode.DELETED, "queue is shutting down");
      case SHUTDOWN -> shutdown();
      case LEFT -> left();
      case PAUSED -> paused("");
    };
  }

  /// Converts another node's error response back to the outcome that caused it. An error that has
  /// no such outcome becomes [Outcome.Refused].
  public static <R> Outcome<R> outcome(ReplyException refusal) {
    RefusalCode why = refusal.why().orElse(null);
    if (refusal.code() != ReplyCode.RETRY_REQUEST || why == null) {
      return new Outcome.Refused<>(refusal.text());
    }
    if (refusal.mayHaveRun()) {
      return new Outcome.Unknown<>(why == RefusalCode.NOT_FINISHED);
    }
    return switch (why) {
      case MOVED -> new Outcome.NotExecuted<>(Reason.MOVED);
      case OVERLOADED -> new Outcome.NotExecuted<>(Reason.OVERLOADED);
      case NOT_FINISHED -> new Outcome.NotExecuted<>(Reason.TIMEOUT);
      case FAILING -> new Outcome.NotExecuted<>(Reason.FAILING);
      default -> new Outcome.Refused<>(refusal.text());
    };
  }

  /// Returns the error for a lease request that has ended without items.
  public static ReplyException noLease(Reason reason) {
    return switch (reason) {
      case TIMEOUT ->
          retry(RefusalCode.NO_ITEMS, "request timeout; no items are in the queue, try again");
      case OVERLOADED, FAILING, MOVED, DELETED, SHUTDOWN, LEFT, PAUSED -> notExecuted(0, reason);
    };
  }

  /// Returns the error for a lease that ran out before it could be delivered.
  public static ReplyException leaseRanOut() {
    return retry(
        RefusalCode.NOT_FINISHED,
        "the lease ran out before it could be delivered; try again, and use a longer lease_timeout"
            + " if this recurs");
  }

  /// Returns the error for a call that timed out during its commit, so that its outcome is unknown.
  public static ReplyException perhapsDone() {
    return ReplyException.retry(
        RefusalCode.NOT_FINISHED, NOT_FINISHED, io.querator.client.Outcome.UNKNOWN);
  }

  /// Returns the error for a call that timed out while it scanned a partition for a moved item.
  public static ReplyException searchTooLong(String advice) {
    return retry(RefusalCode.NOT_FINISHED, SEARCH_TOO_LONG + advice);
  }

  public static boolean isSearchTooLong(ReplyException refusal) {
    return refusal.text().startsWith(SEARCH_TOO_LONG);
  }

  /// Returns the error for a call by alias whose job may still be in an outbox.
  public static ReplyException outboxBehind(String problem) {
    return retry(
        RefusalCode.UNAVAILABLE,
        "the job may still be in an outbox; " + problem + ", see `querator doctor`");
  }

  public static ReplyException overloaded() {
    return retry(RefusalCode.OVERLOADED, "queue is overloaded; try again later");
  }

  /// @param note the operator's reason for the pause, or empty
  public static ReplyException paused(String note) {
    return retry(RefusalCode.PAUSED, "queue is paused" + (note.isEmpty() ? "" : "; " + note));
  }

  /// Returns the error for a call that needs the catalogue while it cannot be read.
  public static ReplyException notReady() {
    return retry(RefusalCode.UNAVAILABLE, INTERNAL_ERROR);
  }

  /// Like [#notReady()], for a cause that is not logged elsewhere.
  public static ReplyException notReady(String cause) {
    logCause(cause);
    return notReady();
  }

  /// Clients are not told the cause, which may name a database. The log suppresses repetitions.
  static void logCause(String cause) {
    log.atWarn().addKeyValue("cause", cause).log("a call was refused with 'internal error'");
  }

  static ReplyException damagedDefinition(String queue) {
    return retry(
        RefusalCode.UNAVAILABLE,
        "the stored definition of queue '" + queue + "' is damaged; run `querator doctor`");
  }

  public static ReplyException storageAway(io.querator.client.Outcome outcome) {
    return ReplyException.retry(RefusalCode.UNAVAILABLE, INTERNAL_ERROR, outcome);
  }

  private static ReplyException retry(RefusalCode why, String message) {
    return ReplyException.retry(why, message, io.querator.client.Outcome.NOT_EXECUTED);
  }

  private static ReplyException ended(RefusalCode why, String message) {
    return new ReplyException(ReplyCode.REQUEST_FAILED, why, message);
  }

  /// Returns the error for a call or a field that a node of the cluster does not know.
  public static ReplyException tooOld(String name) {
    return invalid(RefusalCode.TOO_OLD, name + " cannot be used; a node of the cluster is too old");
  }

  public static ReplyException noSuchMethod(String path) {
    return new ReplyException(ReplyCode.NOT_IMPLEMENTED, "no such method; " + path);
  }

  /// Returns the error for a call that arrives while the node is starting.
  public static ReplyException starting() {
    return retry(RefusalCode.STARTING, "service is starting; try again later");
  }

  /// Returns the error for a call during a shutdown, when no other node takes over.
  public static ReplyException shutdown() {
    return ended(RefusalCode.STOPPING, SHUTDOWN);
  }

  /// Returns the error for a call during a shutdown, when the client can retry on another node.
  public static ReplyException left() {
    return retry(RefusalCode.STOPPING, SHUTDOWN);
  }

  /// Runs `work`, and converts an [AccessRefusal] to a [ReplyException].
  public static <T> T translated(Supplier<T> work) {
    try {
      return work.get();
    } catch (AccessRefusal e) {
      throw new ReplyException(e);
    }
  }

  public static ReplyException noSuchQueue(String name) {
    return invalid(
        RefusalCode.NO_QUEUE, "queue does not exist; no such queue named '" + name + "'");
  }

  public static ReplyException noItem(String id) {
    return invalid(RefusalCode.NO_ITEM, "invalid storage id; '" + id + "' does not exist");
  }

  public static ReplyException exists(String name) {
    return invalid(RefusalCode.QUEUE_EXISTS, "invalid queue; '" + name + "' already exists");
  }

  /// Returns the error for a redrive that cannot start because another one is running.
  public static ReplyException redriveRunning(String id, String deadQueue) {
    return invalid("redrive is invalid; '" + id + "' of '" + deadQueue + REDRIVE_RUNNING);
  }

  public static boolean isRedriveRunning(ReplyException refusal) {
    return refusal.text().endsWith(REDRIVE_RUNNING);
  }

  /// Whether a queue was not created because of the limit of the cluster or of its namespace.
  public static boolean isTooManyQueues(ReplyException refusal) {
    return refusal.text().endsWith(" too many queues")
        || refusal.text().endsWith(" too many partitions");
  }

  /// Returns the response to a successful change of a queue's definition, or throws the error that
  /// corresponds to `result`.
  ///
  /// @param other the queue that uses this queue as its dead-letter queue, or empty
  public static Reply changed(String name, DefinitionResult result, String other) {
    switch (result) {
      case DONE, UNCHANGED -> {
        return DONE;
      }
      case EXISTS -> throw exists(name);
      case NO_SUCH_QUEUE -> throw noSuchQueue(name);
      case TOO_MANY_QUEUES -> throw invalid("invalid queue; there are too many queues");
      case TOO_MANY_PARTITIONS ->
          throw invalid("partitions is invalid; there are too many partitions");
      case NO_STORAGE ->
          throw invalid(
              "partitions is invalid; every storage has the affinity 0, raise one with storage/backends.update");
      case NOT_EMPTY ->
          throw invalidField(
              "queue cannot be deleted; '" + name + "' is not empty, use force",
              "force",
              "schedules, kept items and items on their way to another queue count too");
      case IS_DEAD_QUEUE ->
          throw invalid(
              "queue cannot be deleted; '"
                  + name
                  + "' is the dead queue of '"
                  + other
                  + "', use force");
      case CONTENDED ->
          throw notReady("queue '" + name + "' is being changed, or a partition does not answer");
      case SHUTDOWN -> throw shutdown();
      case LEFT -> throw left();
    }
    throw new IllegalStateException("not answered: " + result);
  }
}
