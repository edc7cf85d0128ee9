package io.querator.storage.mongo;

import com.mongodb.client.model.Filters;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.bson.BsonBinary;
import org.bson.BsonRegularExpression;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/// The `_id`s in a partition's collection. An item's id is its position. All other ids are strings
/// whose first letter gives the kind of document, so each kind is one contiguous range.
final class Ids {
  private static final String ITEMS = "q_";
  private static final int DIGITS = 19;
  private static final Pattern NOT_ALPHANUMERIC = Pattern.compile("[^A-Za-z0-9]");

  private Ids() {}

  /// The collection of a partition.
  static String collection(PartitionKey key) {
    return ITEMS + key;
  }

  /// The partition whose collection has that name; null if it is another collection.
  static @Nullable PartitionKey partition(String collection) {
    try {
      return collection.startsWith(ITEMS)
          ? PartitionKey.parse(collection.substring(ITEMS.length()))
          : null;
    } catch (IllegalArgumentException e) {
      return null; // somebody else's
    }
  }

  /// The record number `number` of a partition's log.
  static String log(long number) {
    return "t" + digits(number);
  }

  /// The number of the log record, or lease, `id`.
  static long number(String id) {
    return Long.parseLong(id, 1, id.length(), 10);
  }

  static Bson allLog() {
    return between("t", "u");
  }

  /// @param id numbered like a ready position
  static String lease(long id) {
    return "l" + digits(id);
  }

  static Bson allLeases() {
    return between("l", "m");
  }

  /// A key's id starts with its minute and the epoch that wrote it. Every attempt to write a key
  /// uses a different id, so the leftovers of a rejected turn cannot cause a conflict.
  static String key(int minute, long epoch, long turn, int number) {
    return "k%010d.%08d.%s.%06d".formatted(minute, epoch, digits(turn), number);
  }

  /// The id prefix shared by the keys of one minute and epoch.
  record KeyPlace(int minute, long epoch) {}

  static KeyPlace placeOfKey(String id) {
    return new KeyPlace(Integer.parseInt(id, 1, 11, 10), Long.parseLong(id, 12, 20, 10));
  }

  /// Every key of a minute that is not [io.querator.storage.state.KeyEntry#KEPT].
  static Bson keysOfMinute(int minute) {
    return between("k%010d".formatted(minute), "k%010d".formatted(minute + 1));
  }

  /// Every key from `place` on.
  static Bson keysFrom(KeyPlace place) {
    return between("k%010d.%08d".formatted(place.minute(), place.epoch()), "l");
  }

  /// Every lease from `id` on.
  static Bson leasesFrom(long id) {
    return between(lease(id), "m");
  }

  static Bson allKeys() {
    return between("k", "l");
  }

  /// Matches the keys with one of these hashes. The `exists` condition lets the server use the
  /// partial index, see [Collections#create].
  static Bson byHash(List<BsonBinary> hashes) {
    return Filters.and(Filters.exists("hash"), Filters.in("hash", hashes));
  }

  /// Every key older than a minute.
  static Bson keysBefore(int minute) {
    return between("k", "k%010d".formatted(Math.max(0, minute)));
  }

  /// The version of a state record that one turn wrote. A space follows the name, because it sorts
  /// before every character of a name. So the ids are in the order of the names, and then turns.
  static String state(StateKey key, long turn, long epoch) {
    return versionPrefix(key) + digits(turn) + "." + epoch;
  }

  /// A text that is above all ids of the record `name`, and below those of all later records.
  static String stateEnd(StateKind kind, String name) {
    return statePrefix(kind) + name + " ~";
  }

  /// Matches all versions of these state records. The server turns a list of prefixes into one scan
  /// of the index, whereas it would plan a query for each range of an `$or`.
  static Bson stateVersions(Collection<StateKey> keys) {
    return Filters.in("_id", keys.stream().map(key -> startingWith(versionPrefix(key))).toList());
  }

  /// Each character that is not a letter or a digit is escaped, because the server does not use an
  /// index for a pattern that has both `\Q` and `|`.
  private static BsonRegularExpression startingWith(String prefix) {
    return new BsonRegularExpression("^" + NOT_ALPHANUMERIC.matcher(prefix).replaceAll("\\\\$0"));
  }

  /// The start of the ids of a state record's versions.
  static String versionPrefix(StateKey key) {
    return statePrefix(key.kind()) + key.name() + " ";
  }

  /// The [#versionPrefix] of the version `id`.
  static String versionPrefix(String id) {
    return id.substring(0, id.indexOf(' ') + 1);
  }

  /// Whether a turn before `turn` wrote the version `id` of a state record.
  static boolean isVersionBefore(String id, long turn) {
    return id.compareTo(versionPrefix(id) + digits(turn)) < 0;
  }

  /// The two ranges of the state records that have no [CheckpointStamps].
  static List<Bson> unstampedState() {
    return List.of(
        between("s", statePrefix(StateKind.CHECKPOINT_INDEX)),
        between("s%04d/".formatted(StateKind.LARGE_CHECKPOINT.number()), "t"));
  }

  static Bson allState(StateKind kind) {
    return between(statePrefix(kind), "s%04d/".formatted(kind.number()));
  }

  private static String statePrefix(StateKind kind) {
    return "s%04d.".formatted(kind.number());
  }

  /// A piece of the payload of the item at `position`.
  static String part(long position, int number) {
    return partPrefix(position) + ".%04d".formatted(number);
  }

  /// All pieces of the payload of one item.
  static Bson parts(long position) {
    return between(partPrefix(position) + ".", partPrefix(position) + "/");
  }

  /// All pieces of all payloads.
  static Bson allParts() {
    return between("p", "q");
  }

  /// The position of the item that the piece `id` belongs to.
  static long positionOfPart(String id) {
    return HexFormat.fromHexDigitsToLong(id, 1, 17);
  }

  private static String partPrefix(long position) {
    return "p" + HexFormat.of().toHexDigits(position);
  }

  private static Bson between(String from, String below) {
    return Filters.and(Filters.gte("_id", from), Filters.lt("_id", below));
  }

  private static String digits(long number) {
    String text = Long.toString(number);
    return "0".repeat(DIGITS - text.length()) + text;
  }
}
