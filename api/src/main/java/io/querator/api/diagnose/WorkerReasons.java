package io.querator.api.diagnose;

import io.querator.api.CallHandler;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.checkpoint.JobRecords;
import io.querator.api.checkpoint.JobRecordsReader;
import io.querator.client.message.FailureCause;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueueExplainResponse;
import io.querator.client.message.QueueFailures;
import io.querator.client.message.QueueReason;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import io.querator.service.ServedQueue;
import io.querator.service.stats.RecentWork;
import io.querator.service.stats.RecentWork.Kind;
import io.querator.storage.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Recognizes workers that are stuck, or that keep giving items back, and replaces the advice to
/// start more of them. Workers report neither state, so the evidence is the errors and the release
/// counts of a sample of the items. [StepReasons] explains the releases that have a recorded
/// reason.
record WorkerReasons(
    FailuresHandler failures,
    CallHandler<StorageItemsSearchRequest, StorageItemsSearchResponse> search,
    JobRecordsReader records) {
  private static final String GIVEN_BACK = "given_back";

  /// A deploy alone can release an item once or twice.
  private static final int RELEASES_MIN = 3;

  private static final int SAMPLE = 100;

  /// The checkpoints of at most this many jobs of the sample are read.
  private static final int WORKFLOWS_MAX = 3;

  private static final int KINDS_MAX = 5;
  private static final int ABANDONED_SECONDS = 60;
  private static final Set<String> ABOUT_READY_ITEMS =
      Set.of(Reasons.NO_CONSUMER, Reasons.BUSY, ItemReason.WAITING);

  // The beginnings of the errors that the SDKs store.
  private static final String STILL_RUNNING = "an earlier attempt of this job is still running";
  private static final String TIMED_OUT = "the handler ran ";

  private static final String RESTART =
      " Check their logs and health probes, fix or cancel the jobs that hang, and restart them.";
  private static final String DEPLOY =
      "Workers give back an item whose kind or arguments they do not know, and their logs name"
          + " that kind or argument. List a removed argument as retired, or accept a renamed one"
          + " under its old name too. For a new kind or argument, deploy workers that know it."
          + " Otherwise, cancel the item. Handlers also give items back when they meet a rate"
          + " limit of a service that they call.";
  private static final String NEEDS_KEEP =
      " An unknown argument cannot be named here, because the queue has no keep.";

  /// Completes the answer about a queue.
  void writeForQueue(
      QueueExplainResponse.Builder answer,
      ServedQueue queue,
      QueueCondition condition,
      RequestContext context) {
    if (!hasWorkers(queue) || !isReadable(condition)) {
      return;
    }
    long released = releasedLately(condition);
    List<StorageItem> items = released > 0 ? givenBack(queue, context) : List.of();
    if (!items.isEmpty()) {
      answer.addReasons(givenBackReason(queue, items));
      if (released * 2 > condition.leasedLately()) {
        replaceAdvice(answer, DEPLOY);
      }
    }
    writeIfStuck(answer, queue, condition, context);
  }

  /// Completes the answer about a waiting or scheduled item.
  static void writeIfGivenBack(
      QueueExplainResponse.Builder answer, ServedQueue queue, JobRecords stored) {
    StorageItem item = answer.getItem().getItem();
    if (stored.unreadable().isPresent()) {
      replaceAdvice(answer, StepReasons.DEPLOY);
    } else if (hasWorkers(queue) && isOftenReleased(item) && !explains(stored, item)) {
      answer.addReasons(givenBackReason(queue, List.of(item)));
      replaceAdvice(answer, DEPLOY);
    }
  }

  void writeIfStuck(
      QueueExplainResponse.Builder answer,
      ServedQueue queue,
      QueueCondition condition,
      RequestContext context) {
    if (!hasWorkers(queue) || !isReadable(condition) || advisingAStart(answer).isEmpty()) {
      return;
    }
    QueueFailures sample = answer.getFigures().getFailures();
    boolean isAbandoned =
        !condition.isAsked()
            && condition.stats().oldestFreeSeconds(condition.now()) > ABANDONED_SECONDS;
    if (!answer.getFigures().hasFailures() && (condition.hasFailures() || isAbandoned)) {
      sample = failures.of(queue, condition.stats(), new FailuresHandler.Size(SAMPLE, 0), context);
    }
    List<String> errors = sample.getCausesList().stream().map(FailureCause::getExample).toList();
    stuckAdvice(condition, errors, answer.getFigures().getNoticesList())
        .ifPresent(advice -> replaceAdvice(answer, advice));
  }

  /// @param errors the last errors of some of the queue's items
  /// @param notices the queue's notices, as [Notice#text]
  static Optional<String> stuckAdvice(
      QueueCondition condition, List<String> errors, List<String> notices) {
    if (errors.stream().anyMatch(error -> error.startsWith(STILL_RUNNING))) {
      return Optional.of("Workers have reported handlers that are stuck." + RESTART);
    }
    if (notices.contains(Notice.STUCK.text())) {
      return Optional.of("The workers complete nothing, so they may be stuck." + RESTART);
    }
    if (condition.isAsked() || !condition.holders().isEmpty()) {
      return Optional.empty();
    }
    if (errors.stream().anyMatch(error -> error.startsWith(TIMED_OUT))) {
      return Optional.of(
          "Handlers have exceeded their time limit, so the workers may be stuck." + RESTART);
    }
    // The failed items may be dead already, and their errors are then in another queue.
    RecentWork recent = condition.stats().recent();
    return recent.sum(Kind.FAILED, RecentWork.POINTS)
            > recent.sum(Kind.COMPLETED, RecentWork.POINTS)
        ? Optional.of(
            "The workers stopped asking after failed attempts, so they may be stuck or have crashed."
                + RESTART)
        : Optional.empty();
  }

  private static boolean hasWorkers(ServedQueue queue) {
    return queue.record().definition().push() == null;
  }

  private static boolean isReadable(QueueCondition condition) {
    return condition.unserved().isEmpty() && !condition.stats().isStalled();
  }

  /// Estimates the releases of the last minute as the deliveries that have had no other outcome.
  private static long releasedLately(QueueCondition condition) {
    RecentWork recent = condition.stats().recent();
    return condition.leasedLately()
        - recent.sum(Kind.COMPLETED, RecentWork.MINUTE_POINTS)
        - recent.sum(Kind.FAILED, RecentWork.MINUTE_POINTS)
        - condition.stats().leased();
  }

  private List<StorageItem> givenBack(ServedQueue queue, RequestContext context) {
    StorageItemsSearchRequest.Builder request =
        StorageItemsSearchRequest.newBuilder().setQueueName(queue.name()).setLimit(SAMPLE);
    try {
      List<StorageItem> items =
          Stream.of("scheduled", "waiting")
              .map(state -> search.handle(request.setState(state).build(), context))
              .flatMap(found -> found.getItemsList().stream())
              .map(FoundItem::getItem)
              .filter(WorkerReasons::isOftenReleased)
              .toList();
      boolean workflowsToo =
          items.stream()
              .filter(StorageItem::getHasCheckpoints)
              .limit(WORKFLOWS_MAX)
              .noneMatch(item ->
                  records
                      .read(queue, item, context)
                      .filter(stored -> explains(stored, item))
                      .isPresent());
      return items.stream().filter(item -> workflowsToo || !item.getHasCheckpoints()).toList();
    } catch (ReplyException | StorageException.Unavailable | StorageException.Fenced e) {
      return List.of(); // The other reasons are needed most while the items cannot be read.
    }
  }

  /// A job that waits within its workflow has been run since its last release.
  private static boolean isOftenReleased(StorageItem item) {
    return item.getReleases() >= RELEASES_MIN && !item.hasContinuesAt();
  }

  /// Whether the releases have another cause than a missing handler. A loop discards the errors of
  /// its earlier rounds, so its releases are suspect only while it may be in the delay of one.
  private static boolean explains(JobRecords stored, StorageItem item) {
    return stored.explainsRelease()
        || item.getReleases() - stored.countedErrors() < RELEASES_MIN
        || (stored.hasEarlierRounds() && !item.hasEnqueueAt() && item.getGroup().isEmpty());
  }

  private static QueueReason givenBackReason(ServedQueue queue, List<StorageItem> items) {
    String kinds =
        items.stream()
            .map(StorageItem::getKind)
            .distinct()
            .limit(KINDS_MAX)
            .map(Words::quoted)
            .collect(Collectors.joining(", "));
    int releases = items.stream().mapToInt(StorageItem::getReleases).max().orElseThrow();
    String text =
        "Workers have given back %s of the kind %s, up to %s."
            .formatted(Words.count(items.size(), "item"), kinds, Words.count(releases, "time"));
    boolean keeps = queue.record().definition().keeping().keeps();
    return Reasons.reason(GIVEN_BACK, items.size(), text, keeps ? DEPLOY : DEPLOY + NEEDS_KEEP);
  }

  private static void replaceAdvice(QueueExplainResponse.Builder answer, String advice) {
    advisingAStart(answer).forEach(reason -> reason.setAdvice(advice));
  }

  private static List<QueueReason.Builder> advisingAStart(QueueExplainResponse.Builder answer) {
    return answer.getReasonsBuilderList().stream()
        .filter(one -> ABOUT_READY_ITEMS.contains(one.getCode()))
        .filter(one -> one.getAdvice().contains("Start "))
        .toList();
  }
}
