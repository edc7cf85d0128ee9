package io.querator.node.check;

import io.querator.storage.AccessLog;
import io.querator.storage.CommitResult;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.Catalogue;
import io.querator.storage.database.Database;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes a database unavailable while its [DatabaseCheck] does not accept it. Thread-safe.
///
/// The check applies before a call, and again before the result is returned, because the call
/// itself may have been the first to reach another server.
final class GuardedDatabase implements Supplier<Database> {
  /// The guarded methods of [PartitionStore]. The others answer from memory, or need an opening,
  /// which is valid on one server only.
  static final Set<String> STORE_CALLS =
      Set.of(
          "create",
          "drop",
          "created",
          "highestGeneration",
          "claim",
          "open",
          "reopen",
          "commit",
          "superseded",
          "databaseTime",
          "confirmWrites");

  /// The methods of [Catalogue] and [AccessLog] whose success is reported to a client. No fence
  /// checks their server, and a pooler can replace that without breaking the connection.
  static final Set<String> UNFENCED_WRITES = Set.of("create", "replace", "delete", "add");

  private final Supplier<Database> source;
  private final DatabaseCheck check;
  private volatile @Nullable Database guarded;

  GuardedDatabase(Supplier<Database> source, DatabaseCheck check) {
    this.source = source;
    this.check = check;
  }

  @Override
  public Database get() {
    Database known = guarded;
    return known != null ? known : create(source.get());
  }

  private synchronized Database create(Database open) {
    Database known = guarded;
    if (known == null) {
      known =
          new Database(
              proxy(PartitionStore.class, open.store(), this::storeCall),
              proxy(Catalogue.class, open.catalogue(), this::metadataCall),
              proxy(AccessLog.class, open.accessLog(), this::metadataCall),
              open.markers());
      guarded = known;
    }
    return known;
  }

  private Object storeCall(Call call) throws Throwable {
    if (!STORE_CALLS.contains(call.name())) {
      return call.run();
    }
    if (call.name().equals("commit")) {
      return commit(call);
    }
    check.require();
    Object result = call.run();
    check.require();
    return result;
  }

  /// A commit reports an unavailable database in its results instead of throwing.
  private Object commit(Call call) throws Throwable {
    int batches = ((List<?>) call.arguments[0]).size();
    if (!isAccepted()) {
      return Collections.nCopies(batches, new CommitResult.Unavailable(false));
    }
    Object results = call.run();
    return isAccepted()
        ? results
        : Collections.nCopies(batches, new CommitResult.Unavailable(true));
  }

  private boolean isAccepted() {
    try {
      check.require();
      return true;
    } catch (StorageException.Unavailable reportedByTheReopening) {
      return false;
    }
  }

  private Object metadataCall(Call call) throws Throwable {
    if (call.name().equals("server")) {
      return call.run();
    }
    check.require();
    Object result = call.run();
    if (UNFENCED_WRITES.contains(call.name())) {
      var _ = source.get().store().databaseTime();
    }
    check.require();
    return result;
  }

  private static <T> T proxy(Class<T> type, T target, Interceptor interceptor) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "equals" -> proxy == arguments[0];
                  case "hashCode", "toString" -> method.invoke(target);
                  default -> interceptor.intercept(new Call(target, method, arguments));
                }));
  }

  private interface Interceptor {
    Object intercept(Call call) throws Throwable;
  }

  private record Call(Object target, Method method, Object[] arguments) {
    String name() {
      return method.getName();
    }

    Object run() throws Throwable {
      try {
        return method.invoke(target, arguments);
      } catch (InvocationTargetException e) {
        throw e.getTargetException();
      }
    }
  }
}
