package io.querator.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/// Follows the transactions of the application's transaction manager beans. Thread-safe.
///
/// Spring binds a transaction's connection to the thread, but does not say whether that transaction
/// is still the current one. The connection stays bound while a transaction of another manager runs
/// inside it. It also stays bound after the commit, while listeners run, and a `@Transactional`
/// method that they call then "joins" a transaction that nobody will commit again.
final class Transactions implements BeanPostProcessor {

  /// The keys are Spring's `ConnectionHolder`s, each of which serves one transaction.
  private final Map<Object, Progress> byConnection =
      Collections.synchronizedMap(new WeakHashMap<>());

  private volatile boolean jta;

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof AbstractPlatformTransactionManager manager) {
      if (manager instanceof JtaTransactionManager) {
        jta = true;
      } else if (manager instanceof ResourceTransactionManager) {
        // The application may have set an immutable list.
        List<TransactionExecutionListener> listeners =
            new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(new Listener(manager));
        manager.setTransactionExecutionListeners(listeners);
      }
    }
    return bean;
  }

  /// Whether connections may belong to a transaction although no manager has bound them.
  boolean usesJta() {
    return jta;
  }

  /// Whether the thread runs a callback of a transaction that has just committed.
  boolean hasCommitted() {
    return TransactionSynchronizationManager.getResource(this) instanceof Progress innermost
        && innermost.hasEnded();
  }

  /// Returns null if the connection's transaction was not begun by a bean.
  @Nullable Progress of(@Nullable Object connectionHolder) {
    return byConnection.get(connectionHolder);
  }

  /// Whether the thread's innermost transaction is known to use another connection than this one.
  boolean isInAnotherThan(Object connectionHolder) {
    Progress own = of(connectionHolder);
    Object innermost = TransactionSynchronizationManager.getResource(this);
    return (own != null && own.suspended) || (innermost != null && innermost != own);
  }

  private final class Listener implements TransactionExecutionListener {
    private final Object manager;

    /// The managers for JDBC, JPA and Hibernate have this method, but no common interface for it.
    private final @Nullable Method dataSource;

    Listener(Object manager) {
      this.manager = manager;
      this.dataSource = ReflectionUtils.findMethod(manager.getClass(), "getDataSource");
      if (dataSource != null) {
        ReflectionUtils.makeAccessible(dataSource);
      }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      if (failure != null
          || transaction.isNested()
          || !TransactionSynchronizationManager.isSynchronizationActive()) {
        return;
      }
      Object key = dataSource == null ? null : ReflectionUtils.invokeMethod(dataSource, manager);
      Object holder = key == null ? null : TransactionSynchronizationManager.getResource(key);
      Progress progress = new Progress();
      if (holder != null && byConnection.putIfAbsent(holder, progress) != null) {
        // Two transactions share this connection, so the end of one says nothing about it.
        byConnection.remove(holder);
        return;
      }
      progress.resume();
      TransactionSynchronizationManager.registerSynchronization(progress);
    }
  }

  /// The state of one transaction, which is bound to the thread while that transaction is the
  /// innermost. Owned by the transaction's thread.
  final class Progress implements TransactionSynchronization {
    private boolean suspended;
    private boolean ended;
    private boolean failed;

    boolean hasEnded() {
      return ended;
    }

    /// Whether the commit or the rollback has failed, so that changes may still be pending.
    boolean hasFailed() {
      return failed;
    }

    /// Runs before the application's callbacks.
    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
      suspended = true;
      TransactionSynchronizationManager.unbindResourceIfPossible(Transactions.this);
    }

    @Override
    public void resume() {
      suspended = false;
      TransactionSynchronizationManager.unbindResourceIfPossible(Transactions.this);
      TransactionSynchronizationManager.bindResource(Transactions.this, this);
    }

    @Override
    public void afterCommit() {
      ended = true;
    }

    @Override
    public void afterCompletion(int status) {
      ended = true;
      failed = status == STATUS_UNKNOWN;
      TransactionSynchronizationManager.unbindResourceIfPossible(Transactions.this);
    }
  }
}
