package io.querator.api.queue;

import io.querator.access.AccessCalls.NamespaceUse;
import io.querator.access.AccessData;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.Limits;
import io.querator.client.ReplyCode;
import io.querator.storage.StorageException;
import java.time.Duration;

/// Relates namespaces, which are stored in the access data, to queues, which are stored in the
/// catalogue.
public record Namespaces(AccessData access, QueueLookup queues) implements NamespaceUse {
  private static final Duration CATCH_UP = Duration.ofSeconds(2);

  static String orDefault(String given) {
    return given.isEmpty() ? Limits.SYSTEM_NAMESPACE : given;
  }

  /// Checks that a namespace exists, which includes one that another node has just created.
  ///
  /// @throws ReplyException if it does not
  void checkExists(String name) {
    if (!access.book().hasNamespace(name)) {
      boolean read = access.catchUp(CATCH_UP);
      if (!access.book().hasNamespace(name)) {
        throw read ? missing(name) : Refusals.notReady("the namespaces could not be read in time");
      }
    }
  }

  /// Reloads the access data if possible, and returns whether the namespace has been deleted.
  boolean isGone(String name) {
    boolean _ = access.catchUp(CATCH_UP);
    return !access.book().hasNamespace(name);
  }

  static ReplyException missing(String name) {
    return new ReplyException(
        ReplyCode.REQUEST_FAILED, "namespace does not exist; '" + name + "' was not found");
  }

  @Override
  public boolean hasQueues(String namespace) {
    return queues.queues().all().stream()
        .anyMatch(queue -> queue.record().namespace().equals(namespace));
  }

  @Override
  public boolean hasQueuesNow(String namespace) {
    if (!queues.catchUp(CATCH_UP)) {
      throw new StorageException.Unavailable("the queues cannot be read now", null);
    }
    return hasQueues(namespace);
  }

  @Override
  public boolean hasDamagedQueues() {
    return !queues.queues().damaged().names().isEmpty();
  }
}
