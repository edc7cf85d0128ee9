package io.querator.chaos.process;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/// The process of a node.
public interface NodeChild extends Child {
  /// @throws IOException if the node exits, or makes no progress for `patience`
  void awaitReady(Duration patience) throws IOException, InterruptedException;

  /// Returns the URL of the API, or nothing if the node has not become ready.
  Optional<URI> readyUri();

  /// Sends `STOP`, `CONT` or `KILL`, and does not wait for the effect.
  void signal(String name) throws IOException, InterruptedException;

  /// Sends SIGTERM, and kills the node if it has not exited within `patience`.
  void stop(Duration patience) throws IOException, InterruptedException;

  /// Limits the size of the files that the node writes, as `ulimit -f` does.
  ///
  /// @param bytes a number, or `unlimited`
  void limitFiles(String bytes) throws IOException, InterruptedException;

  /// Returns the last lines that the node has printed.
  String output();
}
