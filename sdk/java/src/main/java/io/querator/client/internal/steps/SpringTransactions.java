package io.querator.client.internal.steps;

import io.querator.client.work.Worker;
import java.lang.reflect.Method;
import java.util.function.BooleanSupplier;

/// The default of [Worker.Builder#inTransaction]. It finds Spring by name, so that the client does
/// not depend on it.
public final class SpringTransactions {
  /// Whether the current thread is in a transaction. Always false in a program without Spring.
  public static final BooleanSupplier IS_ACTIVE = find();

  private SpringTransactions() {}

  private static BooleanSupplier find() {
    try {
      Method isActive =
          Class.forName("org.springframework.transaction.support.TransactionSynchronizationManager")
              .getMethod("isActualTransactionActive");
      return () -> ask(isActive);
    } catch (ReflectiveOperationException withoutSpring) {
      return () -> false;
    }
  }

  private static boolean ask(Method isActive) {
    try {
      return Boolean.TRUE.equals(isActive.invoke(null));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot ask Spring whether a transaction is open", e);
    }
  }
}
