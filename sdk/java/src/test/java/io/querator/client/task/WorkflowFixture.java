package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.QueratorClient;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointsRequest;
import io.querator.client.work.Ending;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;

/// One job of a task on a fake node.
@Timeout(120)
abstract class WorkflowFixture {
  record Input(int number) {}

  static final Duration DAY = Duration.ofDays(1);
  static final TaskQueue QUEUE = TaskQueue.named("jobs").keep(Duration.ofDays(30));
  static final Task<Input, Void> WORKFLOW = QUEUE.task("workflow", Input.class);
  static final Task<Input, Input> ECHO = QUEUE.task("echo", Input.class, Input.class);

  @AutoClose final FakeNode node = new FakeNode();
  @AutoClose final Tasks tasks = newTasks(node.client());
  final Job<Void> job = tasks.enqueue(WORKFLOW, new Input(0));
  final List<Object> effects = new CopyOnWriteArrayList<>();

  Tasks newTasks(QueratorClient client) {
    return new Tasks(client);
  }

  Worker worker(Handler<Input> handler) {
    return tasks.worker().handleVoid(WORKFLOW, handler).handle(ECHO, Item::payload).build();
  }

  List<Ending> run(Handler<Input> handler) {
    return node.run(worker(handler));
  }

  void step(Item<?> item, String name) throws Exception {
    item.once(name, () -> effects.add(name));
  }

  Item.Action failing(String name, Exception error) {
    return () -> {
      effects.add(name);
      throw error;
    };
  }

  static Future<?> fork(Item.Action branch) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          branch.run();
          return true;
        });
    Thread.startVirtualThread(task);
    return task;
  }

  List<Checkpoint> checkpoints() {
    return node.client()
        .checkpoints(
            QueueCheckpointsRequest.newBuilder().setQueueName("jobs").setId(job.id()).build())
        .getItemsList();
  }

  void assertCompleted(Object... expectedEffects) {
    assertThat(job.status().state())
        .as(job.status().item().getError())
        .isEqualTo(JobState.COMPLETED);
    assertThat(effects).containsExactly(expectedEffects);
  }

  void assertRejected(String error, Object... expectedEffects) {
    assertThat(job.status().item().getError()).contains(error);
    assertThat(job.status().item().getDeadReason()).isEqualTo("rejected");
    assertThat(effects).containsExactly(expectedEffects);
  }
}
