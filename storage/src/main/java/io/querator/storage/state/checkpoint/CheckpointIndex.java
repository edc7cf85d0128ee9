package io.querator.storage.state.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.querator.storage.encoding.StoredJson;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StateKind;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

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
/// @param bytes the total size of the values that are neither discarded nor large
/// @param largest an upper bound for the size of one of those values
/// @param recent the concatenated ids after the last full page
/// @param loops the job's unfinished loops
public record CheckpointIndex(
    String origin,
    long generation,
    int deleted,
    int first,
    int end,
    int bytes,
    int largest,
    String recent,
    JobUsage usage,
    List<OpenLoop> loops) {
  public static final int PAGE_IDS = 16;

  private static final int ID_LENGTH = 22;

  public CheckpointIndex {
    usage = requireNonNullElse(usage, JobUsage.NONE); // A stored index can lack it.
    loops = List.copyOf(loops);
  }

  /// Returns the index of a job that has no stored index.
  public static CheckpointIndex none(String origin) {
    return new CheckpointIndex(origin, 0, 0, 0, 0, 0, 0, "", JobUsage.NONE, List.of());
  }

  public int count() {
    return end - first;
  }

  public boolean isEmpty() {
    return first == end;
  }

  /// Returns the id of a signal, a step or a loop.
  public String id(boolean signal, String name, Round round) {
    if (!round.isStep()) {
      return hash(signal ? 'g' : 's', generation + "/" + name);
    }
    String loop = id(false, round.loop(), Round.NONE);
    return (OpenLoop.stepPrefix(loop) + hash('s', loop + "/" + round.number() + "/" + name))
        .substring(0, ID_LENGTH);
  }

  private static String hash(char kind, String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(KeyHash.of(kind, text).bytes());
  }

  /// Returns the unfinished loop with this name.
  public Optional<OpenLoop> loop(String name) {
    String id = id(false, name, Round.NONE);
    return loops.stream().filter(loop -> loop.id().equals(id)).findAny();
  }

  /// Returns false if the job certainly has no checkpoint with this id.
  public boolean mayHave(String id) {
    return !isEmpty() && (first < firstRecent() || recent.contains(id));
  }

  /// Returns an upper bound for the stored size of any `records` of the job's checkpoints, without
  /// their large values.
  public long sizeOf(int records) {
    return Math.min(bytes, (long) records * largest)
        + (long) records * CheckpointRecord.OVERHEAD_BYTES;
  }

  // Changes

  public CheckpointIndex withGeneration(long number) {
    return new CheckpointIndex(
        origin, number, deleted, first, end, bytes, largest, recent, usage, loops);
  }

  /// Gives a checkpoint the next number.
  ///
  /// @param fullPage gets a page that must be stored together with the new index
  public CheckpointIndex plus(String id, Consumer<StateEntry> fullPage) {
    String ids = recent + id;
    if (ids.length() == PAGE_IDS * ID_LENGTH) {
      fullPage.accept(new StateEntry(pageKey(end / PAGE_IDS), ids.getBytes(UTF_8)));
      ids = "";
    }
    return new CheckpointIndex(
        origin, generation, deleted, first, end + 1, bytes, largest, ids, usage, loops);
  }

  /// Removes the ids from `number` on, which must be the start of a page, so that they can be added
  /// again in another order.
  public CheckpointIndex truncated(int number) {
    List<OpenLoop> moved = loops.stream().map(loop -> loop.renumberedFrom(number)).toList();
    return new CheckpointIndex(
        origin, generation, deleted, first, number, bytes, largest, "", usage, moved);
  }

  /// Adds a write to the totals.
  public CheckpointIndex counting(
      String id, CheckpointRecord written, @Nullable CheckpointRecord replaced) {
    int more = written.valueBytes() - (replaced == null ? 0 : replaced.valueBytes());
    int moreInline = written.inlineBytes() - (replaced == null ? 0 : replaced.inlineBytes());
    return new CheckpointIndex(
        origin,
        generation,
        deleted,
        first,
        end,
        bytes + moreInline,
        Math.max(largest, written.inlineBytes()),
        recent,
        usage.plus(written.kind(), replaced == null ? 1 : 0, more).withLarge(written.isLarge()),
        loops.stream().map(loop -> loop.hasStep(id) ? loop.plus(more, moreInline) : loop).toList());
  }

  /// Removes a deleted checkpoint from the totals.
  public CheckpointIndex discounting(String id, CheckpointRecord gone) {
    return new CheckpointIndex(
        origin,
        generation,
        deleted,
        first,
        end,
        bytes - gone.inlineBytes(),
        largest,
        recent,
        usage.plus(gone.kind(), -1, -gone.valueBytes()),
        loops.stream()
            .map(loop ->
                loop.hasStep(id) ? loop.plus(-gone.valueBytes(), -gone.inlineBytes()) : loop)
            .toList());
  }

  /// Begins a round of the loop with this name.
  public CheckpointIndex withRound(String name, int round) {
    List<OpenLoop> all = new ArrayList<>(loops);
    all.add(new OpenLoop(id(false, name, Round.NONE), round, end, 0, 0));
    return new CheckpointIndex(
        origin, generation, deleted, first, end, bytes, largest, recent, usage, all);
  }

  /// Removes a round with this many steps from the totals.
  public CheckpointIndex withoutRound(OpenLoop ended, int steps) {
    return new CheckpointIndex(
        origin,
        generation,
        deleted,
        first,
        end,
        bytes - ended.inlineBytes(),
        largest,
        recent,
        usage.plus(CheckpointRecord.Kind.STEP, -steps, -ended.bytes()),
        loops.stream().filter(loop -> !loop.id().equals(ended.id())).toList());
  }

  /// Hides all checkpoints. Their records still have to be deleted.
  public CheckpointIndex discarded() {
    JobUsage none = JobUsage.NONE.withLarge(usage.hadLarge());
    return new CheckpointIndex(
        origin, generation, deleted, end, end, 0, 0, recent, none, List.of());
  }

  /// Hides checkpoints that the totals no longer include.
  public CheckpointIndex discardedBelow(int number) {
    return new CheckpointIndex(
        origin, generation, deleted, number, end, bytes, largest, recent, usage, loops);
  }

  public CheckpointIndex deletedBelow(int number) {
    return new CheckpointIndex(
        origin, generation, number, first, end, bytes, largest, recent, usage, loops);
  }

  // Keys

  public static StateKey key(String origin) {
    return new StateKey(StateKind.CHECKPOINT_INDEX, origin);
  }

  public StateKey recordKey(String id) {
    return new StateKey(StateKind.CHECKPOINT, origin + "/" + id);
  }

  /// Returns the keys that must be deleted in order to delete a checkpoint.
  public List<StateKey> keysToDelete(String id) {
    StateKey key = recordKey(id);
    return usage.hadLarge() ? List.of(key, CheckpointRecord.largeKey(key)) : List.of(key);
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
    return ids(from, to, pages).stream().map(this::recordKey).toList();
  }

  /// Like [#recordKeys], but returns the ids.
  public List<String> ids(int from, int to, Map<StateKey, StateEntry> pages) {
    List<String> ids = new ArrayList<>();
    for (int number = from; number < to; number++) {
      int offset = number % PAGE_IDS * ID_LENGTH;
      if (number >= firstRecent()) {
        ids.add(recent.substring(offset, offset + ID_LENGTH));
      } else if (pages.get(pageKey(number / PAGE_IDS)) instanceof StateEntry page) {
        ids.add(new String(page.value(), offset, ID_LENGTH, UTF_8));
      }
    }
    return ids;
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
        && index.loops.stream().allMatch(loop -> loop.id().length() == ID_LENGTH)
        && index.recent.length() == index.end % PAGE_IDS * ID_LENGTH;
  }
}
