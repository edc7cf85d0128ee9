package io.querator.simulation.world;

import static io.querator.simulation.kernel.Scheduler.RANDOM;

import io.querator.simulation.kernel.Machine;
import io.querator.simulation.kernel.Scheduler;
import io.querator.storage.database.Database;
import io.querator.storage.memory.MemoryAccessLog;
import io.querator.storage.memory.MemoryCatalogue;
import io.querator.storage.memory.MemoryMarkers;
import io.querator.storage.memory.MemoryPartitionStore;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// The in-memory stores, as a durable database that all nodes share.
///
/// A node sends the number of a [DatabaseCall] over a socket, and gets one byte when the call has
/// been executed. The network's faults therefore delay, lose and interrupt calls as they do with a
/// real database, and a call can take effect after its caller has given up or died.
public final class DatabaseServer implements io.querator.chaos.cluster.Database {
  private static final Duration RECOVERY = Duration.ofSeconds(1);
  private static final long WORK_MAX_NANOS = 3_000_000;
  private static final long RARE_WORK_MAX_NANOS = 50_000_000;
  private static final int RARE_ONE_IN = 100;

  private final int port = SimulatedSocket.freePort();
  private final Database data = emptyData();
  private Machine machine = launch();
  private long stalledUntil;

  static Database emptyData() {
    return new Database(
        new MemoryPartitionStore(InstantSource.system()),
        new MemoryCatalogue(),
        new MemoryAccessLog(),
        new MemoryMarkers());
  }

  private Machine launch() {
    Machine started = new Machine("database");
    started.start(this::listen);
    return started;
  }

  private void listen() {
    try (ServerSocket server = new ServerSocket(port)) {
      while (!server.isClosed()) {
        Socket session = server.accept();
        Thread.ofVirtual().start(() -> serve(session));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void serve(Socket session) {
    try (session) {
      DataInputStream input = new DataInputStream(session.getInputStream());
      while (!session.isClosed()) {
        long number = input.readLong();
        boolean isSlow = RANDOM.nextInt(RARE_ONE_IN) == 0;
        LockSupport.parkNanos(RANDOM.nextLong(isSlow ? RARE_WORK_MAX_NANOS : WORK_MAX_NANOS));
        while (Scheduler.now() < stalledUntil && DatabaseCall.isOwnersWrite(number)) {
          LockSupport.parkNanos(stalledUntil - Scheduler.now());
        }
        DatabaseCall.execute(number, data);
        session.getOutputStream().write(0);
      }
    } catch (IOException e) {
      // The client has closed the connection, or a fault has.
    }
  }

  /// Holds back the commits and reopenings that arrive within `time`, as stuck connections do.
  public void stallWrites(Duration time) {
    stalledUntil = Scheduler.now() + time.toNanos();
  }

  @Override
  public List<InetSocketAddress> addresses() {
    return List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /// A cluster refuses the storage `memory`, so the URL names a kind that nodes can share.
  @Override
  public Map<String, String> settings(String entry) {
    return Map.of("url", "jdbc:postgresql://" + entry + "/simulated");
  }

  @Override
  public void kill() {
    stop();
    var _ = Scheduler.after(RECOVERY.toNanos(), this::start);
  }

  @Override
  public void stop() {
    machine.kill();
  }

  @Override
  public void start() {
    if (!machine.isAlive()) {
      machine = launch();
    }
  }

  @Override
  public void close() {
    stop();
  }
}
