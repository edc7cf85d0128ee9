package io.querator.simulation.world;

import io.querator.storage.AccessLog;
import io.querator.storage.Batch;
import io.querator.storage.CommitResult;
import io.querator.storage.Epoch;
import io.querator.storage.Markers;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.database.Database;
import io.querator.storage.database.DatabaseSettings;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A node's driver for a [DatabaseServer].
final class DatabaseClient {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  /// The number that no call has. The server answers it without doing anything.
  private static final long PING = 0;

  /// The methods that must not block. A store without data answers them.
  private static final Set<String> LOCAL =
      Set.of(
          "limits",
          "server",
          "snapshot",
          "takeCommitError",
          "cleanupProblem",
          "newPartitionWarning",
          "setupRisks",
          "close");

  private final Database local = DatabaseServer.emptyData();
  private final Deque<Socket> idle = new ArrayDeque<>();
  private final InetSocketAddress address;
  private final Duration commitTimeout;
  private final PartitionStore store = remote(PartitionStore.class, Database::store);

  private DatabaseClient(DatabaseSettings settings) {
    int port = URI.create(settings.url().substring("jdbc:".length())).getPort();
    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    commitTimeout = settings.commitTimeout();
  }

  /// @throws StorageException.Unavailable if the server does not answer
  static Database open(DatabaseSettings settings) {
    DatabaseClient client = new DatabaseClient(settings);
    client.send(PING);
    return new Database(
        client.store,
        client.remote(Catalogue.class, Database::catalogue),
        client.remote(AccessLog.class, Database::accessLog),
        client.remote(Markers.class, Database::markers));
  }

  private <T> T remote(Class<T> type, Function<Database, T> part) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> 0;
              case "toString" -> type.getSimpleName();
              case "commit" -> commit(method, (List<?>) arguments[0]);
              case String name when LOCAL.contains(name) ->
                  method.invoke(part.apply(local), arguments);
              default -> {
                DatabaseCall call = new DatabaseCall(part, method, arguments);
                send(call.number);
                yield call.result();
              }
            };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /// If the answer is lost, this raises the epoch and then looks up the outcome, as the real stores
  /// do. The product commits one batch at a time.
  private @Nullable Object commit(Method method, List<?> batches) throws Throwable {
    long deadline = System.nanoTime() + commitTimeout.toNanos();
    DatabaseCall call = new DatabaseCall(Database::store, method, new Object[] {batches});
    if (trySend(call.number)) {
      return call.result();
    }
    Batch batch = (Batch) batches.getFirst();
    while (System.nanoTime() < deadline && !Thread.currentThread().isInterrupted()) {
      try {
        return List.of(
            store.reopen(batch.partition()) instanceof Opened raised
                ? outcome(call, raised.epoch())
                : new CommitResult.Fenced(true));
      } catch (StorageException.Unavailable e) {
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
    return List.of(new CommitResult.Unavailable(true));
  }

  private static CommitResult outcome(DatabaseCall call, Epoch raised) throws Throwable {
    boolean isWritten =
        call.settle()
            && call.result() instanceof List<?> results
            && results.getFirst() instanceof CommitResult.Committed;
    return isWritten
        ? new CommitResult.Committed(raised, OptionalLong.empty())
        : new CommitResult.NotCommitted(raised);
  }

  private boolean trySend(long number) {
    try {
      send(number);
      return true;
    } catch (StorageException.Unavailable e) {
      return false;
    }
  }

  private void send(long number) {
    Socket socket = idle.isEmpty() ? new Socket() : idle.pop();
    try {
      if (!socket.isConnected()) {
        socket.connect(address, TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
      }
      new DataOutputStream(socket.getOutputStream()).writeLong(number);
      if (socket.getInputStream().read() < 0) {
        throw new EOFException("the server has closed the connection");
      }
      idle.push(socket);
    } catch (IOException e) {
      // A pool would find out that its other connections are broken too.
      idle.push(socket);
      closeIdle(e);
      throw new StorageException.Unavailable("the simulated database does not answer: " + e, e);
    }
  }

  private void closeIdle(IOException cause) {
    while (!idle.isEmpty()) {
      try {
        idle.pop().close();
      } catch (IOException e) {
        cause.addSuppressed(e);
      }
    }
  }
}
