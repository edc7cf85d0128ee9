package io.querator.storage.embedded;

import io.querator.storage.StorageException;
import io.querator.storage.alarm.Sleep;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Starts, adopts and stops the server of one [DataDirectory].
///
/// Not thread-safe. The calling process must hold the directory's lock.
final class Postmaster {
  /// How long recovery after a crash may take, which depends on how much was written before it.
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  /// How long to wait for the backends of a killed server to exit. They prevent a new start.
  private static final Duration ORPHANS_TIMEOUT = Duration.ofSeconds(30);

  /// How long a started server may take to open its port.
  private static final Duration LISTEN_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int PORTS_TRIED = 5;

  /// The settings needed for durability and for adopting the server later. They are passed on the
  /// command line, so they override `postgresql.conf`.
  private static final List<String> SETTINGS =
      List.of(
          "fsync=on",
          "full_page_writes=on",
          "synchronous_commit=on",
          "listen_addresses=127.0.0.1",
          "unix_socket_directories=",
          "logging_collector=on",
          "log_destination=stderr",
          "log_directory=../log",
          "log_filename=" + ServerLog.NAME_PREFIX + "%Y%m%d-%H%M%S.log",
          "log_rotation_age=1d",
          "log_rotation_size=" + ServerLog.FILE_MEGABYTES + "MB");

  private final DataDirectory directory;
  private final Programs programs;
  private final String password;
  private final Consumer<String> progress;
  private final ServerLog log;

  /// A server that accepts connections.
  ///
  /// @param adopted whether it was running already
  record Running(long pid, int port, boolean adopted) {}

  Postmaster(
      DataDirectory directory, Programs programs, String password, Consumer<String> progress) {
    this.directory = directory;
    this.programs = programs;
    this.password = password;
    this.progress = progress;
    this.log = new ServerLog(directory.log());
  }

  /// Adopts the running server, or starts it on its previous port, or else on any free port.
  Running run() throws IOException {
    Optional<Running> adopted = adopt();
    return adopted.isPresent() ? adopted.get() : start();
  }

  /// Adopts the running server, or starts it on `port`, which its clients are already using.
  Running runAgain(int port) throws IOException {
    Optional<Running> adopted = adopt();
    if (adopted.isPresent()) {
      return adopted.get();
    }
    Attempt attempt = attempt(port);
    return attempt.server().orElseThrow(() -> failed(attempt));
  }

  boolean isAlive(Running server) {
    return PostmasterFile.read(directory.serverData())
        .filter(file -> file.pid() == server.pid() && file.isServer())
        .isPresent();
  }

  private Optional<Running> adopt() throws IOException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    for (boolean told = false; ; told = true) {
      Optional<PostmasterFile> found = PostmasterFile.read(directory.serverData());
      if (found.isEmpty()) {
        return Optional.empty();
      }
      PostmasterFile server = found.get();
      if (!server.isServer() || belongsElsewhere(server)) {
        forget(server);
        return Optional.empty();
      }
      if (server.isReady()) {
        verify(server);
        progress.accept("found the database running, pid " + server.pid());
        return Optional.of(new Running(server.pid(), server.port(), true));
      }
      if (System.nanoTime() > deadline) {
        throw unavailable("(pid " + server.pid() + ") is still " + server.status());
      }
      if (!told) {
        progress.accept("waiting for the database, pid " + server.pid() + ", " + server.status());
      }
      pause();
    }
  }

  /// Whether the pid now belongs to the server of another data directory, as can happen after a
  /// reboot. This compares the process's working directory. It is read as the server's account,
  /// because root in a container is not allowed to read it.
  private boolean belongsElsewhere(PostmasterFile server) {
    var outcome =
        directory
            .command(List.of("readlink", "/proc/" + server.pid() + "/cwd"))
            .run(ServerAccount.TIMEOUT);
    return outcome.succeeded()
        && !outcome.output().isEmpty()
        && !outcome.output().equals(directory.serverData().toString());
  }

  /// Deletes a stale `postmaster.pid` whose pid another process now has, which would prevent a
  /// start. Other stale files are left to PostgreSQL, which also checks for orphaned backends.
  private void forget(PostmasterFile stale) throws IOException {
    if (stale.isNumberInUse()) {
      Files.deleteIfExists(PostmasterFile.path(directory.serverData()));
    }
  }

  private void verify(PostmasterFile server) {
    try {
      long pid = serverPid(server);
      if (pid != server.pid()) {
        throw new StorageException.Corrupt(
            "expected the database of %s, pid %d, on port %d, but found pid %d there"
                .formatted(directory.root(), server.pid(), server.port(), pid),
            null);
      }
    } catch (SQLException e) {
      throw new StorageException.Unavailable(
          "the database in %s runs (pid %d, port %d) but does not let us in: %s\n%s"
              .formatted(directory.root(), server.pid(), server.port(), e.getMessage(), log.tail()),
          e);
    }
  }

  /// Waits until the server accepts connections, and returns its pid. `pg_ctl` can report success
  /// too early: a killed server's `postmaster.pid` still says "ready", and in a container the new
  /// server often has the same pid.
  private long serverPid(PostmasterFile server) throws SQLException {
    Administration administration = new Administration(server.port(), password);
    long start = System.nanoTime();
    while (true) {
      try {
        return administration.serverPid();
      } catch (SQLException e) {
        Duration patience = Administration.isStarting(e) ? START_TIMEOUT : LISTEN_TIMEOUT;
        if (!server.isServer() || System.nanoTime() - start > patience.toNanos()) {
          throw e;
        }
        pause();
      }
    }
  }

  private Running start() throws IOException {
    for (int tried = 1; ; tried++) {
      int port = tried == 1 ? lastPort().orElseGet(Postmaster::freePort) : freePort();
      directory.rememberPort(port);
      Attempt attempt = attempt(port);
      if (attempt.server().isPresent()) {
        return attempt.server().get();
      }
      if (!attempt.portTaken() || tried == PORTS_TRIED) {
        throw failed(attempt);
      }
    }
  }

  /// The result of one attempt to start the server.
  ///
  /// @param said the error output, or empty on success
  private record Attempt(Optional<Running> server, String said) {
    boolean portTaken() {
      return said.contains("Address already in use");
    }

    boolean orphansLeft() {
      return said.contains("is still in use");
    }
  }

  private Attempt attempt(int port) throws IOException {
    long deadline = System.nanoTime() + ORPHANS_TIMEOUT.toNanos();
    Attempt attempt = attemptOnce(port);
    while (attempt.orphansLeft() && System.nanoTime() < deadline) {
      pause();
      attempt = attemptOnce(port);
    }
    return attempt;
  }

  private Attempt attemptOnce(int port) throws IOException {
    log.prune();
    Files.deleteIfExists(log.startup());
    String startupLog = "--log=" + directory.seenByServer(log.startup());
    var outcome = pgCtl("start", START_TIMEOUT, List.of(startupLog, "-o", options(port)));
    Optional<PostmasterFile> server = PostmasterFile.read(directory.serverData());
    if (!outcome.succeeded() || server.isEmpty()) {
      return new Attempt(Optional.empty(), outcome.output() + "\n" + log.tail());
    }
    PostmasterFile started = new PostmasterFile(server.get().pid(), port, server.get().status());
    try {
      return new Attempt(Optional.of(new Running(serverPid(started), port, false)), "");
    } catch (SQLException e) {
      return new Attempt(Optional.empty(), e.getMessage() + "\n" + log.tail());
    }
  }

  private StorageException failed(Attempt attempt) {
    return new StorageException.Unavailable(
        "the database in %s does not start: %s".formatted(directory.root(), attempt.said()), null);
  }

  private static String options(int port) {
    return "-c port=" + port + " -c " + String.join(" -c ", SETTINGS);
  }

  private Optional<Integer> lastPort() {
    return directory.port().filter(Postmaster::isFree);
  }

  private static int freePort() {
    try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new StorageException.Unavailable("no free port on 127.0.0.1: " + e.getMessage(), e);
    }
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 1);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /// Closes all sessions, writes a checkpoint, and waits until the server has exited.
  ///
  /// @throws StorageException.Unavailable on a timeout. The shutdown continues
  void stop() {
    Optional<PostmasterFile> server =
        PostmasterFile.read(directory.serverData()).filter(PostmasterFile::isServer);
    if (server.isEmpty() || belongsElsewhere(server.get())) {
      return;
    }
    var outcome = pgCtl("stop", STOP_TIMEOUT, List.of("--mode=fast"));
    if (!outcome.succeeded() && server.get().isServer()) {
      throw unavailable("does not stop: " + outcome.output());
    }
    awaitEnd(server.get());
  }

  /// Waits for the process to exit, which happens slightly after it has deleted its pid file.
  private static void awaitEnd(PostmasterFile server) {
    long deadline = System.nanoTime() + END_TIMEOUT.toNanos();
    while (server.isServer() && System.nanoTime() < deadline) {
      pause();
    }
  }

  /// Deletes old log files and the binaries of other versions.
  ///
  /// @param adopted whether the server was already running, and so may still use such binaries
  void tidy(boolean adopted) throws IOException {
    log.prune();
    if (!adopted) {
      programs.deleteOthers(directory.root());
    }
  }

  private StorageException unavailable(String what) {
    return new StorageException.Unavailable(
        "the database in %s %s\n%s".formatted(directory.root(), what, log.tail()), null);
  }

  private Command.Outcome pgCtl(String action, Duration timeout, List<String> options) {
    var words =
        new ArrayList<>(
            List.of(
                programs.program("pg_ctl"),
                action,
                "--pgdata=" + directory.seenByServer(directory.serverData()),
                "--wait",
                "--timeout=" + timeout.toSeconds()));
    words.addAll(options);
    return directory
        .command(words)
        .run(
            timeout.plusSeconds(10),
            waited ->
                progress.accept(
                    "waiting for the database to %s, %d s".formatted(action, waited.toSeconds())));
  }

  /// Sleeps between polls, because the other process cannot notify us.
  private static void pause() {
    Sleep.forDuration(POLL_INTERVAL);
    if (Thread.currentThread().isInterrupted()) {
      throw new StorageException.Unavailable("interrupted while waiting for the database", null);
    }
  }
}
