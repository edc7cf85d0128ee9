package io.querator.storage.outbox;

import java.util.Set;

/// A step has not changed the state, because other transactions have locked some of its rows. On
/// MongoDB it may have changed other rows, and [#ids] includes unlocked rows of the same queues.
/// Unlike after other failures, the connection can still be used.
public final class LockedRowsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Set<String> ids;

  public LockedRowsException(Set<String> ids) {
    super("another transaction has locked rows of the outbox");
    this.ids = Set.copyOf(ids);
  }

  public Set<String> ids() {
    return ids;
  }
}
