package io.querator.storage.state;

import io.querator.storage.item.SourceIds;

/// The kinds of rows in the `key` table, each of which has a record class that encodes it.
///
/// A letter is hashed together with the key's text, which keeps equal texts of different kinds
/// apart. A prefix replaces the first four bytes of the hash, so that all rows of the kind can be
/// read as one range.

public enum KeyKind implements StoredKind {
  /// See [IdempotencyRecord].
  IDEMPOTENCY('i', 0),
  /// See [IdPairRecord].
  ID_PAIR('p', 0),
  /// See [ImportRecord].
  IMPORT(SourceIds.LETTER, 0),
  /// See [ReceivedRecord].
  RECEIVED('d', 0),
  /// See [ReceivedRecord].
  RECEIVED_LATE('l', 0),
  /// See [JoinRecord].
  JOIN('j', 0),

  /// See [FinishedJoinRecord].
  FINISHED_JOIN('\0', 0xFFFF_FFF0),

  /// See [LocationRecord].
  LOCATION('o', 0xFFFF_FFF1),
  /// See [AliasRecord].
  ALIAS('a', 0xFFFF_FFF2),

  /// See [AliasRecord.Extra].
  EXTRA_ALIAS('e', 0xFFFF_FFFA),
  /// See [io.querator.storage.state.checkpoint.DiscardRecord].
  DISCARDED_CHECKPOINTS('\0', 0xFFFF_FFF4),
  /// See [io.querator.storage.state.checkpoint.ParkedJobRecord].
  PARKED_JOB('h', 0xFFFF_FFF5),

  /// See [io.querator.storage.state.redrive.KeptJoinRecord].
  KEPT_JOIN('\0', 0xFFFF_FFF6),
  /// See [io.querator.storage.state.redrive.RetainedJobRecord].
  RETAINED_JOB('\0', 0xFFFF_FFFB),

  /// See [KeptTenantRecord].
  KEPT_TENANT('t', 0xFFFF_FFF8),

  /// See [io.querator.storage.state.cancel.CancelledJobRecord].
  CANCELLED_JOB('x', 0xFFFF_FFF3),

  /// See [io.querator.storage.state.checkpoint.GroupHoldRecord].
  GROUP_HOLD('\0', 0xFFFF_FFF9),
  /// See [UniqueRecord].
  UNIQUE_KEY('k', 0xFFFF_FFFC),
  /// See [AffinityPinRecord].
  AFFINITY_PIN('\0', 0xFFFF_FFFD),
  /// See [UniqueRecord].
  UNIQUE_GROUP('u', 0xFFFF_FFFE),
  /// See [ReleaseRecord].
  RELEASE_COUNT('\0', 0xFFFF_FFFF);

  private final char letter;

  /// The prefix as the upper half of [KeyHash#high], or 0 if the kind has none.
  final long prefix;

  KeyKind(char letter, int prefix) {
    this.letter = letter;
    this.prefix = (long) prefix << Integer.SIZE;
  }

  KeyHash hash(String text) {
    return KeyHash.of(letter, text);
  }

  /// Whether `hash` starts with this kind's prefix. A hash of another kind can do so by chance.
  public boolean isPrefixOf(KeyHash hash) {
    return (hash.high() ^ prefix) >>> Integer.SIZE == 0;
  }

  /// Where [io.querator.storage.PartitionStore#keysAfter] starts to read a kind with a prefix.
  public KeyEntry start() {
    KeyHash hash = new KeyHash(prefix, 0);
    return new KeyEntry(hash, KeyEntry.KEPT, hash, 0, 0);
  }

  /// Returns the highest hash of a kind with a prefix.
  public KeyHash last() {
    return lastWithPrefixOf(numbered(0));
  }

  /// Returns the hash that consists of this kind's prefix and a number.
  public KeyHash numbered(long number) {
    return new KeyHash(prefix, number);
  }

  /// Returns the highest hash that has the same prefix as `hash`.
  public static KeyHash lastWithPrefixOf(KeyHash hash) {
    return new KeyHash(hash.high() | 0xFFFF_FFFFL, -1);
  }

  @Override
  public String table() {
    return "key";
  }

  @Override
  public String code() {
    return prefix == 0 ? String.valueOf(letter) : Long.toHexString(prefix >>> Integer.SIZE);
  }
}
