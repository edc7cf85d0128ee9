package io.querator.cli.bench;

import java.util.concurrent.CompletableFuture;

/// Holds the threads of a load between two calls. One thread begins and ends the pause, and any
/// thread may wait for its end.
public final class Pause {
  private volatile CompletableFuture<Boolean> over = CompletableFuture.completedFuture(true);

  public void begin() {
    if (over.isDone()) {
      over = new CompletableFuture<>();
    }
  }

  public void end() {
    over.complete(true);
  }

  /// Returns immediately unless the load is paused.
  public void await() {
    over.join();
  }
}
