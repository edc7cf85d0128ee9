package io.querator.cli.job;

import io.querator.cli.item.ItemLookup;
import io.querator.cli.job.Repair.Action;
import io.querator.cli.queue.QueueList;
import io.querator.cli.queue.Redrives;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Words;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueItem;
import io.querator.client.message.QueuePartCounts;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.StorageItem;
import java.util.List;
import java.util.Optional;

/// Works out what each [Repair] of a job would run, without changing anything.
record RepairPlanner(QueratorClient client, String queue, QueueItem job) {
  /// @throws CommandFailure if neither the queue nor its dead-letter queue has the job
  static RepairPlanner of(ItemLookup lookup, String id) {
    QueueItem job =
        lookup
            .findOrDeadLetter(id)
            .or(() -> deadLetter(lookup, id))
            .orElseThrow(
                () -> new CommandFailure(ExitStatus.FAILED, lookup.queue() + " has no item " + id));
    return new RepairPlanner(lookup.client(), lookup.queue(), job);
  }

  /// Previous release: its nodes do not find a dead job of which its own queue keeps no record.
  private static Optional<QueueItem> deadLetter(ItemLookup lookup, String id) {
    String deadQueue = QueueList.info(lookup.client(), lookup.queue()).getDeadQueue();
    return deadQueue.isEmpty()
        ? Optional.empty()
        : new ItemLookup(lookup.client(), deadQueue)
            .find(id)
            .filter(letter -> letter.getItem().getDeadFrom().equals(lookup.queue()))
            .map(letter -> letter.toBuilder().setStatus("dead").setDeadQueue(deadQueue).build());
  }

  /// Whether a restart would repeat work that the job has finished.
  boolean hasProgress() {
    return job.getItem().getHasCheckpoints() || job.getItem().getStep() > 0;
  }

  Repair plan(Action action) {
    String source = job.getItem().getDeadFrom();
    if (!source.isEmpty() && job.getStatus().equals("waiting")) {
      return Repair.impossible(
          action, "this is a dead letter; name the job's own queue, " + source);
    }
    return action == Action.RETRY_PARTS ? retryParts() : redrive(action);
  }

  /// The node decides whether the step may run again, and its refusal is thrown.
  Repair rerun(String step) {
    Repair resume = plan(Action.RESUME);
    if (!resume.isPossible()) {
      return Repair.impossible(Action.RERUN_STEP, resume.text());
    }
    QueueRedriveRequest request =
        resume.redrives().getFirst().toBuilder().setRerunStep(step).build();
    var _ = client.redrive(request.toBuilder().setDryRun(true).build());
    return new Repair(
        Action.RERUN_STEP,
        "runs the step '"
            + step
            + "' again with all its attempts, and continues the job. Finished steps do not run again",
        List.of(request),
        List.of());
  }

  private Repair retryParts() {
    if (!job.getStatus().equals("waiting_for_parts")) {
      return Repair.impossible(
          Action.RETRY_PARTS, status() + ", and does not wait for parts" + failedParts());
    }
    DeadParts dead = DeadParts.of(new JobPages(client, queue, job.getItem().getOrigin()));
    List<QueueRedriveRequest> redrives = dead.redrives();
    String text =
        redrives.isEmpty()
            ? "no dead part was found that the job waits for" + failedParts()
            : "runs "
                + dead.describe()
                + " again, and no other part. The job continues when its parts have ended";
    return new Repair(Action.RETRY_PARTS, text, redrives, dead.warnings());
  }

  private String failedParts() {
    int failed = job.getItem().getParts().getFailed();
    if (failed == 0) {
      return "";
    }
    return ". Its "
        + Words.count(failed, "failed part")
        + " cannot be retried, because "
        + (job.getItem().getRequireSuccess()
            ? "only dead-lettered parts can"
            : "the split did not use require_success");
  }

  private Repair redrive(Action action) {
    if (!job.getStatus().equals("dead")) {
      return Repair.impossible(action, status() + ", not dead");
    }
    if (job.getDeadQueue().isEmpty()) {
      return Repair.impossible(action, "the job is in no dead-letter queue; produce it again");
    }
    QueueRedriveRequest request =
        QueueRedriveRequest.newBuilder()
            .setDeadQueue(job.getDeadQueue())
            .setTo(queue)
            .addIds(job.getItem().getOrigin())
            .setResume(action == Action.RESUME)
            .build();
    QueueRedriveResponse trial = client.redrive(request.toBuilder().setDryRun(true).build());
    if (trial.getNotFoundCount() > 0) {
      return Repair.impossible(
          action,
          job.getDeadQueue()
              + " does not have the job; its dead letter may have been deleted or have expired");
    }
    if (trial.hasKept()) {
      return Repair.impossible(
          action,
          String.join("; ", new Redrives(client, job.getDeadQueue()).explain(trial.getKept())));
    }
    if (!hasProgress()) {
      return new Repair(
          action,
          "runs the job from the start, because it has no finished steps",
          List.of(request),
          List.of());
    }
    return new Repair(
        action,
        action == Action.RESUME ? resumeText() : restartText(),
        List.of(request),
        List.of());
  }

  private String resumeText() {
    StorageItem item = job.getItem();
    QueuePartCounts parts = item.getParts();
    StringBuilder text =
        new StringBuilder("continues the job ")
            .append(item.getStep() > 0 ? "at step " + item.getStep() : "where it died");
    if (parts.getTotal() > 0) {
      text.append(
          ", with the results of %s of its %s. No part runs again"
              .formatted(parts.getCompleted(), Words.count(parts.getTotal(), "part")));
    }
    if (parts.getCompleted() < parts.getTotal()) {
      text.append(", so the job sees the same failures");
    }
    if (item.getHasCheckpoints()) {
      text.append(
          ". Steps with a checkpoint do not run again, and stored rejections and timeouts still apply. To run a rejected step again, use --rerun-step");
    }
    return text.toString();
  }

  private String restartText() {
    int parts = job.getItem().getParts().getTotal();
    return "runs the job from the start, and repeats all finished steps"
        + (parts > 0 ? " and its " + Words.count(parts, "part") : "")
        + (job.getItem().getHasCheckpoints() ? ". Its checkpoints and signals are discarded" : "");
  }

  private String status() {
    return "the job is " + job.getStatus().replace('_', ' ');
  }
}
