package io.querator.access;

import static java.util.Objects.requireNonNull;

import io.querator.client.Permission;
import java.time.Instant;
import java.util.random.RandomGenerator;

/// The context in which a call is evaluated: the caller, the records and the time. Not thread-safe.
public final class Asking {
  /// Limits the number of records, because all of them are held in memory.
  static final int RECORDS_MAX = 100_000;

  private final AccessBook book;
  private final Who who;
  private final Instant now;
  private final RandomGenerator random;

  /// Whether the call has read any records, in which case its result may be based on stale data.
  private boolean looked;

  /// The caller.
  ///
  /// @param name identifies the caller in "access denied" errors
  /// @param keys whether this node requires API keys
  public record Who(Rights rights, String name, boolean keys) {
    /// This node itself.
    static final Who NODE = new Who(Rights.UNLIMITED, "node", true);

    public Who {
      requireNonNull(rights, "rights");
      requireNonNull(name, "name");
    }
  }

  /// @param random generates ids and keys, so it must be cryptographically secure
  Asking(AccessBook book, Who who, Instant now, RandomGenerator random) {
    this.book = book;
    this.who = who;
    this.now = now;
    this.random = random;
  }

  AccessBook book() {
    looked = true;
    return book;
  }

  boolean looked() {
    return looked;
  }

  Instant now() {
    return now;
  }

  RandomGenerator random() {
    return random;
  }

  String newId() {
    return Ids.next(now, random);
  }

  /// @throws AccessRefusal if the caller does not have the permission there
  void check(Permission permission, String namespace) {
    looked = true;
    if (!who.rights().may(permission, namespace)) {
      throw AccessRefusal.denied(permission, who.name());
    }
  }

  /// Prevents callers from granting permissions that they do not have.
  ///
  /// @param permission the permission of the call, which the error names
  /// @throws AccessRefusal if `allowed` is false
  void checkGives(boolean allowed, Permission permission) {
    if (!allowed) {
      throw AccessRefusal.denied(permission, who.name());
    }
  }

  Rights rights() {
    return who.rights();
  }

  /// Whether this node requires API keys.
  boolean keys() {
    return who.keys();
  }

  /// @throws AccessRefusal if the number of records has reached [#RECORDS_MAX]
  void checkRoom(String noun) {
    if (book.size() >= RECORDS_MAX) {
      throw AccessRefusal.invalid(noun + " cannot be created; there are too many");
    }
  }
}
