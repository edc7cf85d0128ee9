package io.querator.client.http;

/// Creates the background threads of the client.
public final class Threads {
  private Threads() {}

  /// Returns an unstarted daemon thread. It inherits no thread-local values, because it outlives
  /// the request or item that happened to cause its creation.
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(null, task, name, 0, false);
    thread.setDaemon(true);
    return thread;
  }
}
