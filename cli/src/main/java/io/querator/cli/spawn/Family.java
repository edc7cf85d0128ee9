package io.querator.cli.spawn;

import io.querator.cli.shell.Shell;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// A process and all that it has started.
final class Family {
  private Family() {}

  /// By SIGTERM, and by SIGKILL where that does not help.
  static void end(ProcessHandle process) throws InterruptedException {
    List<ProcessHandle> family = of(process).toList();
    family.forEach(ProcessHandle::destroy);
    try {
      Shell.endsWithin(
          CompletableFuture.allOf(
              family.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new)),
          Spawner.KILL_AFTER);
    } finally {
      family.stream()
          .filter(ProcessHandle::isAlive)
          .flatMap(Family::of)
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static Stream<ProcessHandle> of(ProcessHandle process) {
    return Stream.concat(Stream.of(process), process.descendants());
  }
}
