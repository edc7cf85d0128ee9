package io.querator.spring;

import io.querator.client.work.Worker;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/// Starts the worker after all other beans and event listeners are ready, and stops it before them.
/// Spring starts and stops it on one thread at a time, and any thread may read its state.
final class WorkerLifecycle implements SmartLifecycle {
  /// How long the start waits for a node's verdict on the API key, queues and schedules.
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

  private static final String CANNOT_START = "the Querator worker cannot start";

  private final JobRegistry registry;
  private final boolean enabled;
  private volatile @Nullable Worker worker;

  WorkerLifecycle(JobRegistry registry, boolean enabled) {
    this.registry = registry;
    this.enabled = enabled;
  }

  @Override
  public void start() {
    if (!enabled || registry.methods().queues().isEmpty()) {
      return;
    }
    Worker started =
        SetupException.naming(
                CANNOT_START, registry.methods().worker().declareInBackground()::build)
            .start();
    try {
      started.awaitDeclarations(FIRST_ANSWER);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      started.close();
      throw new SetupException(CANNOT_START, e);
    }
    worker = started;
  }

  /// Blocks, so that Spring's timeout for a phase cannot close the database under a running job.
  @Override
  public void stop() {
    Optional.ofNullable(worker).ifPresent(Worker::close);
    worker = null;
  }

  @Override
  public boolean isRunning() {
    return worker != null;
  }

  /// Returns the name of the worker's health, or `OFF`.
  String state() {
    return Optional.ofNullable(worker).map(running -> running.health().name()).orElse("OFF");
  }

  /// Returns the Actuator's status. An outage of the nodes must not take the application out of
  /// service.
  String status() {
    return switch (state()) {
      case "OK" -> "UP";
      case "STOPPING", "STUCK" -> "DOWN";
      default -> "UNKNOWN";
    };
  }
}
