package io.querator.spring;

import io.querator.client.task.ObjectTask;
import io.querator.client.task.TaskWorkerBuilder;
import io.querator.client.task.Tasks;
import io.querator.client.work.BatchHandler;
import io.querator.client.work.Middleware;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/// Begins the application's workers, and wraps the calls of their handlers. Thread-safe.
final class WorkerSetup {
  final Observations observations;

  private final BeanFactory beans;
  private final Tasks tasks;
  private final QueratorProperties.WorkerSettings settings;
  private final ThreadState threadState;

  WorkerSetup(
      ConfigurableApplicationContext context,
      Tasks tasks,
      QueratorProperties.WorkerSettings settings,
      Observations observations) {
    this.beans = context.getBeanFactory();
    this.tasks = tasks;
    this.settings = settings;
    this.observations = observations;
    this.threadState = new ThreadState(context.getClassLoader());
  }

  /// Begins the one worker for all methods that take single jobs.
  TaskWorkerBuilder forSingleJobs() {
    return begin()
        .configure(worker -> {
          worker.use(threadState).use(observations);
          beans
              .getBeanProvider(WorkerCustomizer.class)
              .orderedStream()
              .forEach(customizer -> customizer.customize(worker));
          fake().ifPresent(fake -> worker.use((item, next) -> fake.thenDrainOutbox(next)));
        });
  }

  TaskWorkerBuilder forBatches(String queue, int size, Duration wait) {
    return begin()
        .configure(worker -> {
          worker.batches(size, wait);
          beans
              .getBeanProvider(BatchWorkerCustomizer.class)
              .orderedStream()
              .forEach(customizer -> customizer.customize(queue, worker));
        });
  }

  private TaskWorkerBuilder begin() {
    return tasks
        .worker()
        .configure(worker ->
            SetupException.naming(
                "querator.worker",
                () -> worker.concurrency(settings.concurrency()).grace(settings.grace())));
  }

  /// Does for each call of a batch handler what the middleware does for a single job.
  <P> BatchHandler<P> wrap(ObjectTask<P, ?> task, BatchHandler<P> handler) {
    Supplier<Optional<FakeWorker>> fake = SingletonSupplier.of(this::fake);
    return items -> {
      Middleware.Next call = () -> handler.handle(items);
      Middleware.Next drained =
          fake.get().<Middleware.Next>map(found -> () -> found.thenDrainOutbox(call)).orElse(call);
      threadState.around(() -> observations.aroundBatch(task, items.size(), drained));
    };
  }

  private Optional<FakeWorker> fake() {
    return Optional.ofNullable(beans.getBeanProvider(FakeWorker.class).getIfAvailable());
  }
}
