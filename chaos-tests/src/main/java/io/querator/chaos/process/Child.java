package io.querator.chaos.process;

import java.io.IOException;

/// A process that a run has started. Safe for use by many threads.
public interface Child {
  boolean isAlive();

  /// Ends the process as `kill -9` does, and waits for its end.
  void kill() throws IOException, InterruptedException;
}
