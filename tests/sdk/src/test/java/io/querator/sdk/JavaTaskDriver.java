package io.querator.sdk;

import io.querator.client.QueratorClient;
import io.querator.client.task.Task;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import io.querator.client.work.Results;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/// The modes `tasks` and `enqueue` of the [JavaDriver].
final class JavaTaskDriver {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  record Terms(int a, int b) {}

  record Sum(int sum) {}

  private final Tasks tasks;
  private final Task<Terms, Sum> add;

  JavaTaskDriver(QueratorClient client, String queue) {
    tasks = new Tasks(client);
    add = TaskQueue.named(queue).task("add", Terms.class, Sum.class);
  }

  void work(int concurrency, Duration grace) {
    Worker worker =
        tasks
            .worker()
            .handle(add, item -> sum(item.payload()))
            .configure(builder -> builder.concurrency(concurrency).grace(grace))
            .build();
    IO.println("ready");
    worker.run();
  }

  private static Sum sum(Terms terms) {
    IO.println("added " + terms.a() + " " + terms.b());
    return new Sum(terms.a() + terms.b());
  }

  void enqueue() throws TimeoutException {
    try (tasks) {
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        String[] words = line.split(" ", -1);
        Terms terms = new Terms(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
        if (words[0].equals("add")) {
          IO.println(
              "sum %s %s %s"
                  .formatted(
                      terms.a(), terms.b(), tasks.enqueue(add, terms).result(TIMEOUT).sum()));
        } else {
          cancel(terms);
        }
      }
    }
  }

  private void cancel(Terms terms) throws TimeoutException {
    var job = tasks.enqueue(add.using(item -> item.delay(Duration.ofHours(1))), terms);
    job.cancel("not needed");
    try {
      job.result(TIMEOUT);
    } catch (Results.JobCancelledException e) {
      IO.println("revoked %s %s %s".formatted(terms.a(), terms.b(), e.error()));
    }
  }
}
