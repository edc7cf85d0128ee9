package io.querator.chaos.job;

import io.querator.client.message.QueueRedriveRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;

/// Combines the redrives of many sagas, because a dead-letter queue runs only one at a time. Safe
/// for use by many threads.
final class SagaRedrives {
  private static final int IDS_MAX = 200;

  private final JobCalls calls;
  private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();

  private record Request(String job, SagaPlan.Trouble trouble, BlockingQueue<Boolean> found) {}

  SagaRedrives(JobCalls calls) {
    this.calls = calls;
  }

  /// Includes a job in the next redrive, and returns whether that is known to have found the job.
  boolean redrive(String job, SagaPlan.Trouble trouble) throws InterruptedException {
    Request request = new Request(job, trouble, new LinkedBlockingQueue<>());
    requests.add(request);
    return request.found().take();
  }

  /// Executes the requests until the thread is interrupted.
  void work() throws InterruptedException {
    while (true) {
      List<Request> batch = new ArrayList<>(List.of(requests.take()));
      requests.drainTo(batch, IDS_MAX);
      for (List<Request> alike :
          batch.stream().collect(Collectors.groupingBy(Request::trouble)).values()) {
        execute(alike);
      }
    }
  }

  private void execute(List<Request> alike) throws InterruptedException {
    QueueRedriveRequest.Builder redrive =
        QueueRedriveRequest.newBuilder().setDeadQueue(JobQueue.SAGAS_DEAD.text);
    alike.forEach(request -> redrive.addIds(request.job()));
    // The other sagas must be resumed by default.
    if (alike.getFirst().trouble() == SagaPlan.Trouble.RESTARTED) {
      redrive.setResume(false);
    }
    List<String> found = calls.redrive(redrive.build());
    alike.forEach(request -> request.found().add(found.contains(request.job())));
  }
}
