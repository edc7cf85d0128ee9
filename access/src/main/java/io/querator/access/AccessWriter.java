package io.querator.access;

import io.querator.access.AccessHistory.Decided;
import io.querator.access.Asking.Who;
import io.querator.storage.AccessChange;
import io.querator.storage.AccessLog;
import io.querator.storage.StorageException;
import java.util.List;
import java.util.function.Function;

/// Writes changes with optimistic concurrency control. A call is evaluated against the latest known
/// revision, and its changes get the following revisions. If another node wrote first, the writer
/// catches up and evaluates the call again, so every check holds across nodes.
///
/// Used by one thread.
final class AccessWriter {
  /// The maximum number of attempts when other nodes keep writing first.
  private static final int TRIES = 100;

  /// The maximum number of attempts for a write whose outcome is unknown.
  private static final int REPEATS = 3;

  private final AccessLog storage;
  private final AccessHistory history;
  private final AccessReader reader;
  private final Function<Who, Asking> askings;

  AccessWriter(
      AccessLog storage,
      AccessHistory history,
      AccessReader reader,
      Function<Who, Asking> askings) {
    this.storage = storage;
    this.history = history;
    this.reader = reader;
    this.askings = askings;
  }

  /// A call's response and the changes that were stored for it.
  record Written<A>(A answer, List<AccessChange> changes) {}

  /// @throws AccessRefusal if `call` throws it
  /// @throws StorageException if the database is unavailable. The outcome is unknown
  <A> Written<A> write(Who who, Function<Asking, Decision<A>> call) {
    for (int i = 0; i < TRIES; i++) {
      Asking asking = askings.apply(who);
      Decided<Decision<A>> decided = history.decide(_ -> call.apply(asking));
      Decision<A> decision = decided.decision();
      List<AccessChange> changes =
          AccessHistory.changes(decision.edits(), decided.revision(), asking.now());
      if (changes.isEmpty() || add(changes)) {
        history.read(changes);
        return new Written<>(decision.answer(), changes);
      }
      reader.readOn();
    }
    throw new StorageException.Unavailable("other nodes change the access data all the time", null);
  }

  /// @return false if another node was first
  private boolean add(List<AccessChange> changes) {
    for (int i = 1; ; i++) {
      try {
        return storage.add(changes) || i > 1 && isThere(changes.getFirst());
      } catch (StorageException.Unavailable e) {
        if (i == REPEATS) {
          throw e;
        }
      }
    }
  }

  /// Whether a write succeeded although its response was lost.
  private boolean isThere(AccessChange change) {
    return storage.after(change.revision() - 1, 1).stream().anyMatch(change::isSameAs);
  }
}
