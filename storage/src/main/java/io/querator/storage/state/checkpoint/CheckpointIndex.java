package io.querator.storage.state.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.storage.encoding.StoredJson;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// The totals and the ids of one job's [CheckpointRecord]s. With it, checkpoints are listed and
/// deleted by their keys, so one query serves many jobs and never reads an unneeded value.
///
/// A job's checkpoints are numbered in the order of their first writes. Each full page of
/// [#PAGE_IDS] ids is stored as a separate record, so the index stays small. For example, with 35
/// checkpoints, the pages 0 and 1 have the ids of the first 32, and `recent` has the last three.
///
/// @param origin the first id of the job
/// @param generation a [io.querator.storage.item.Position#number] from the time of the first write.
///   It is hashed into each id, so a restarted job cannot see its discarded checkpoints
/// @param deleted the checkpoints below this number have been deleted
/// @param first the checkpoints below this number have been discarded
/// @param end the number of the next checkpoint
/// @param bytes the total size of the values that have not been discarded
/// @param largest an upper bound for the size of one of those values
/// @param recent the concatenated ids after the last full page
public record CheckpointIndex(
    String origin,
    long generation,
    int deleted,
    int first,
    int end,
    int bytes,
    int largest,
    String recent) {
  public static final int PAGE_IDS = 16;

  private static final int ID_LENGTH = 22;

  /// Returns the index of a job that has no stored index.
  public static CheckpointIndex none(String origin) {
    return new CheckpointIndex(origin, 0, 0, 0, 0, 0, 0, "");
  }

  public int count() {
    return end - first;
  }

  public boolean isEmpty() {
    return first == end;
  }

  /// Returns the id of a signal or a step.
  public String id(boolean signal, String name) {
    KeyHash hash = KeyHash.of(signal ? 'g' : 's', generation + "/" + name);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(hash.bytes());
  }

  /// Returns false if the job certainly has no checkpoint with this id.
  public boolean mayHave(String id) {
    return !isEmpty() && (first < firstRecent() || recent.contains(id));
  }

  /// Returns an upper bound for the stored size of any `records` of the job's checkpoints.
  public long sizeOf(int records) {
    return Math.min(bytes, (long) records * largest)
        + (long) records * CheckpointRecord.OVERHEAD_BYTES;
  }

  // Changes

  public CheckpointIndex withGeneration(long number) {
    return new CheckpointIndex(origin, number, deleted, first, end, bytes, largest, recent);
  }

  /// Adds a checkpoint with an empty value.
  ///
  /// @param fullPage gets a page that must be stored together with the new index
  public CheckpointIndex plus(String id, Consumer<StateEntry> fullPage) {
    String ids = recent + id;
    if (ids.length() == PAGE_IDS * ID_LENGTH) {
      fullPage.accept(new StateEntry(pageKey(end / PAGE_IDS), ids.getBytes(UTF_8)));
      ids = "";
    }
    return new CheckpointIndex(origin, generation, deleted, first, end + 1, bytes, largest, ids);
  }

  /// Changes the size of one value.
  public CheckpointIndex resized(int oldBytes, int newBytes) {
    return new CheckpointIndex(
        origin,
        generation,
        deleted,
        first,
        end,
        bytes - oldBytes + newBytes,
        Math.max(largest, newBytes),
        recent);
  }

  /// Hides all checkpoints. Their records still have to be deleted.
  public CheckpointIndex discarded() {
    return new CheckpointIndex(origin, generation, deleted, end, end, 0, 0, recent);
  }

  public CheckpointIndex deletedBelow(int number) {
    return new CheckpointIndex(origin, generation, number, first, end, bytes, largest, recent);
  }

  // Keys

  public static StateKey key(String origin) {
    return new StateKey(StateKind.CHECKPOINT_INDEX, origin);
  }

  public StateKey recordKey(String id) {
    return new StateKey(StateKind.CHECKPOINT, origin + "/" + id);
  }

  /// Returns the keys of the full pages that have the numbers from `from` up to but excluding `to`.
  public List<StateKey> pageKeys(int from, int to) {
    return IntStream.range(from, Math.min(to, firstRecent()))
        .map(number -> number / PAGE_IDS)
        .distinct()
        .mapToObj(this::pageKey)
        .toList();
  }

  /// Returns the keys of the checkpoints with those numbers.
  ///
  /// @param pages the records with the [#pageKeys]. The checkpoints of a missing page are left out
  public List<StateKey> recordKeys(int from, int to, Map<StateKey, StateEntry> pages) {
    List<StateKey> keys = new ArrayList<>();
    for (int number = from; number < to; number++) {
      int offset = number % PAGE_IDS * ID_LENGTH;
      if (number >= firstRecent()) {
        keys.add(recordKey(recent.substring(offset, offset + ID_LENGTH)));
      } else if (pages.get(pageKey(number / PAGE_IDS)) instanceof StateEntry page) {
        keys.add(recordKey(new String(page.value(), offset, ID_LENGTH, UTF_8)));
      }
    }
    return keys;
  }

  private int firstRecent() {
    return end - end % PAGE_IDS;
  }

  private StateKey pageKey(int page) {
    return new StateKey(StateKind.CHECKPOINT_IDS, origin + "/" + page);
  }

  public StateEntry encode() {
    return new StateEntry(key(origin), StoredJson.write(this));
  }

  public static CheckpointIndex decode(StateEntry entry) {
    return StoredJson.read(entry.value(), CheckpointIndex.class);
  }

  /// Returns the first id of the job to which an index, a page or a checkpoint belongs.
  public static String originOf(StateKey key) {
    return key.name().split("/", 2)[0];
  }

  /// Whether a stored index or page has as many ids as it should.
  public static boolean isComplete(StateEntry entry) {
    if (entry.key().kind() == StateKind.CHECKPOINT_IDS) {
      return entry.value().length == PAGE_IDS * ID_LENGTH;
    }
    CheckpointIndex index = decode(entry);
    return index.origin.equals(entry.key().name())
        && index.recent.length() == index.end % PAGE_IDS * ID_LENGTH;
  }
}
