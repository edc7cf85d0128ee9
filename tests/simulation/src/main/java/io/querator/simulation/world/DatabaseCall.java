package io.querator.simulation.world;

import io.querator.storage.database.Database;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One call to a [DatabaseServer]. Only its number travels over the network.
final class DatabaseCall {
  /// The calls that have been sent, and that can still take effect.
  private static final Map<Long, DatabaseCall> open = new HashMap<>();

  private static long count;

  final long number = ++count;
  private final Function<Database, ?> part;
  private final Method method;
  private final Object @Nullable [] arguments;
  private boolean isExecuted;
  private @Nullable Object result;
  private @Nullable Throwable failure;

  /// @param part selects the object that has `method`
  DatabaseCall(Function<Database, ?> part, Method method, Object @Nullable [] arguments) {
    this.part = part;
    this.method = method;
    this.arguments = arguments;
    open.put(number, this);
  }

  static boolean isOwnersWrite(long number) {
    DatabaseCall call = open.get(number);
    return call != null && Set.of("commit", "reopen").contains(call.method.getName());
  }

  /// Does nothing if the call is no longer open.
  static void execute(long number, Database data) {
    DatabaseCall call = open.remove(number);
    if (call == null) {
      return;
    }
    call.isExecuted = true;
    try {
      call.result = call.method.invoke(call.part.apply(data), call.arguments);
    } catch (InvocationTargetException e) {
      call.failure = e.getCause();
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the methods of an interface are public", e);
    }
  }

  /// Makes sure that the call has no effect from now on, and returns whether it has had one.
  boolean settle() {
    open.remove(number);
    return isExecuted;
  }

  /// Returns or throws what the executed method did.
  @Nullable Object result() throws Throwable {
    if (failure != null) {
      throw failure;
    }
    return result;
  }
}
