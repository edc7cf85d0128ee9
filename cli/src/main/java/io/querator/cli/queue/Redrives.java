package io.querator.cli.queue;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.client.QueratorClient;
import io.querator.client.message.Redrive;
import io.querator.client.message.RedriveKept;
import io.querator.client.message.RedrivesListRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/// Follows the redrives of a dead-letter queue, and explains their outcomes.
public record Redrives(QueratorClient client, String deadQueue) {
  private static final Duration POLL = Duration.ofMillis(200);

  /// Waits until the queue's latest redrive has ended, or until `stopped` completes.
  public Redrive follow(Redrive begun, Future<Void> stopped) throws InterruptedException {
    Redrive redrive = begun;
    while (!redrive.hasEndedAt() && !Shell.endsWithin(stopped, POLL)) {
      redrive = last();
    }
    return redrive;
  }

  Redrive last() {
    return client
        .redrives(RedrivesListRequest.newBuilder().setDeadQueue(deadQueue).build())
        .getItemsList()
        .stream()
        .findFirst()
        .orElseThrow(
            () -> new CommandFailure(ExitStatus.FAILED, deadQueue + " has had no redrive"));
  }

  /// Returns a sentence for each reason why items stay in the dead-letter queue.
  public List<String> explain(RedriveKept kept) {
    List<String> reasons = new ArrayList<>();
    add(reasons, kept.getLeased(), "of a lease in that queue; try again when the lease has ended");
    if (kept.getNotResumable() > 0) {
      // The node's note names the fields of the API instead of the options.
      String restart = "; --restart repeats the finished steps instead";
      add(reasons, kept.getNoQueue(), "the source queue is not known; see redrive --to");
      add(
          reasons,
          kept.getNotResumable()
              - kept.getDisplaced()
              - kept.getAwaitingHandler()
              - kept.getUndone(),
          "the progress that resuming needs is not kept" + restart);
      add(
          reasons,
          kept.getDisplaced(),
          "resuming needs the original queue and partition" + restart);
      add(reasons, kept.getUndone(), "a final failure handler undoes the steps; use --restart");
      add(
          reasons,
          kept.getAwaitingHandler(),
          "the job of the failure handler has not ended, or is final and has died; let that job finish, redrive it first, or delete it in its own queue");
    } else if (!kept.getNote().isEmpty()) {
      reasons.add(kept.getNote());
    }
    return reasons;
  }

  private void add(List<String> reasons, int items, String why) {
    if (items > 0) {
      reasons.add(
          "%s %s in %s because %s"
              .formatted(
                  Words.count(items, "item"), items == 1 ? "stays" : "stay", deadQueue, why));
    }
  }
}
