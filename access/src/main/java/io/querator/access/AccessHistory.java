package io.querator.access;

import io.querator.storage.AccessChange;
import io.querator.storage.StorageException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the ordered changes of the access data to an [AccessBook].
///
/// Changes come from the database and from other nodes, on threads that must not wait for each
/// other's work. The class therefore uses a lock, which is never held during I/O.
final class AccessHistory {
  private static final Logger log = LoggerFactory.getLogger(AccessHistory.class);

  private final AccessBook book = new AccessBook();

  /// The revision up to which all changes have been applied.
  private long revision;

  /// The change that has that revision.
  private @Nullable AccessChange newest;

  /// The latest revision of each record whose change arrived ahead of earlier revisions.
  private final Map<Subject, Long> early = new HashMap<>();

  /// The newest changes that cannot be read.
  private final Map<Subject, AccessChange> damaged = new HashMap<>();

  private record Subject(String kind, String id) {
    static Subject of(AccessChange change) {
      return new Subject(change.kind(), change.id());
    }
  }

  /// A decision and the revision that it is based on.
  record Decided<T>(T decision, long revision) {}

  AccessBook book() {
    return book;
  }

  synchronized long revision() {
    return revision;
  }

  synchronized @Nullable AccessChange newest() {
    return newest;
  }

  /// Runs `decision` while the book cannot change.
  synchronized <T> Decided<T> decide(Function<AccessBook, T> decision) {
    return new Decided<>(decision.apply(book), revision);
  }

  /// Applies an ordered list of changes from which none is missing. Skips changes that are already
  /// known or that a later change supersedes.
  synchronized void read(List<AccessChange> changes) {
    Map<Subject, Long> latest = new HashMap<>(early);
    changes.forEach(change -> latest.merge(Subject.of(change), change.revision(), Math::max));
    for (AccessChange change : changes) {
      if (change.revision() > revision) {
        // Skip superseded changes, so that a deleted key does not become valid even briefly.
        if (change.revision() == latest.getOrDefault(Subject.of(change), 0L)) {
          apply(change);
        }
        revision = change.revision();
        newest = change;
      }
    }
    early.values().removeIf(known -> known <= revision);
  }

  /// Applies changes immediately, even if earlier changes are missing.
  ///
  /// @return the revision up to which all changes have been applied
  synchronized long hear(List<AccessChange> changes) {
    if (changes.isEmpty() || changes.getFirst().revision() <= revision + 1) {
      read(changes);
      return revision;
    }
    for (AccessChange change : changes) {
      Subject subject = Subject.of(change);
      if (early.getOrDefault(subject, 0L) < change.revision()) {
        apply(change);
        early.put(subject, change.revision());
      }
    }
    return revision;
  }

  /// Replaces the current state with the result of a complete list of changes.
  synchronized void restart(List<AccessChange> all) {
    Set<Subject> there = new HashSet<>();
    all.forEach(change -> there.add(Subject.of(change)));
    for (AccessKind kind : AccessKind.values()) {
      List.copyOf(book.ids(kind)).stream()
          .filter(id -> !there.contains(new Subject(kind.text(), id)))
          .forEach(id -> book.remove(kind, id));
    }
    revision = 0;
    newest = null;
    early.clear();
    damaged.clear();
    read(all);
  }

  synchronized List<DamagedRecord> damaged() {
    return damaged.values().stream()
        .map(AccessHistory::describe)
        .sorted(Comparator.comparingLong(DamagedRecord::revision))
        .toList();
  }

  private static DamagedRecord describe(AccessChange change) {
    return new DamagedRecord(change.revision(), change.kind(), change.id());
  }

  /// Applies a change again if it was damaged, and an operator has edited it since.
  synchronized void reapply(AccessChange stored) {
    if (damaged.values().stream().anyMatch(known -> isEdited(known, stored))) {
      apply(stored);
    }
  }

  private static boolean isEdited(AccessChange known, AccessChange stored) {
    return known.revision() == stored.revision()
        && known.id().equals(stored.id())
        && (known.kind().equals(stored.kind()) || hasUnknownKind(known))
        && !known.equals(stored);
  }

  private static boolean hasUnknownKind(AccessChange change) {
    return AccessKind.of(change.kind()).isEmpty();
  }

  private void apply(AccessChange change) {
    damaged.remove(Subject.of(change));
    damaged.values().removeIf(known -> known.id().equals(change.id()) && hasUnknownKind(known));
    AccessKind kind = AccessKind.of(change.kind()).orElse(null);
    if (kind == null) {
      // A later version may know this kind, so the record with the same id is not removed.
      if (change.record() == null
          && Arrays.stream(AccessKind.values())
              .anyMatch(one -> book.ids(one).contains(change.id()))) {
        report(change);
      }
      return;
    }
    String json = change.record();
    if (json == null) {
      book.remove(kind, change.id());
      return;
    }
    try {
      book.put(kind.read(change.id(), json));
    } catch (StorageException.Corrupt e) {
      setAside(
          kind, change); // The parser's error is not logged, because it can quote a key's hash.
    }
  }

  /// Makes sure that an unreadable record grants no permissions.
  private void setAside(AccessKind kind, AccessChange change) {
    if (kind == AccessKind.START) {
      // Without this record, the next start would create a key with all permissions.
      book.put(new AccessRecord.FirstStart(change.id(), "unknown", change.changedAt()));
    } else {
      book.remove(kind, change.id());
    }
    report(change);
  }

  private void report(AccessChange change) {
    damaged.put(Subject.of(change), change);
    log.atError()
        .addKeyValue("cause", describe(change).cause())
        .addKeyValue("remedy", describe(change).remedy())
        .log("a stored row is damaged");
  }

  /// Converts edits to changes with consecutive revisions, starting at `after + 1`.
  static List<AccessChange> changes(List<Edit> edits, long after, Instant now) {
    List<AccessChange> changes = new ArrayList<>();
    for (Edit edit : edits) {
      AccessRecord record = edit.record();
      changes.add(
          new AccessChange(
              after + changes.size() + 1,
              AccessKind.of(record).text(),
              record.id(),
              edit.removed() ? null : AccessKind.write(record),
              now));
    }
    return changes;
  }
}
