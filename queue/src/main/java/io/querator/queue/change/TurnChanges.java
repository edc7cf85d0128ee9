package io.querator.queue.change;

import io.querator.storage.Batch;
import io.querator.storage.OpenResult.Opened;
import io.querator.storage.StorageException;
import io.querator.storage.TurnToken;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Move;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.LowWater;
import io.querator.storage.state.StateChanges;
import io.querator.storage.state.StateEntry;
import io.querator.storage.state.StateKey;
import io.querator.storage.state.StoredLease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Collects the writes of a turn for one [Batch]. Changes that cancel each other out are dropped,
/// so each row or key occurs at most once. Owned by the partition loop.
public final class TurnChanges {
  /// The database may have to read the whole of a row that moves, and write it again.
  private static final int MOVE_FACTOR = 2;

  /// Deleting a row costs the database about this many times less than writing it.
  private static final int DELETE_DIVISOR = 16;

  /// A turn takes no further command after this many changes of state, so that the command and the
  /// rest of the turn stay within [StateChanges#MAX].
  private static final int STATE_BEFORE_COMMAND_MAX = 3_000;

  private final long bytesMax;
  private long bytes;
  private long bytesBeforeCommand;
  private long movedBytes;
  private boolean tooLarge;

  private final List<StoredItem> items = new ArrayList<>();
  private final List<Move> moves = new ArrayList<>();
  private long[] removed = new long[16];
  private int removedCount;

  /// The positions that this turn deletes or moves away from. Built on first use.
  private @Nullable Set<Long> taken;

  private final Map<Long, StoredLease> leases = new LinkedHashMap<>();
  private final LongStream.Builder endedLeases = LongStream.builder();
  private final Map<KeyHash, KeyEntry> keys = new LinkedHashMap<>();
  private final Set<KeyHash> removedKeys = new LinkedHashSet<>();
  private @Nullable LowWater lowWater;

  /// Null until the first change, because most turns have none.
  private StateChanges.@Nullable Builder state;

  private boolean empty = true;
  private int rows;
  private int expectedRemovals;

  /// The lowest [Position#number] of the rows that this turn writes.
  private long firstWritten = Long.MAX_VALUE;

  /// @param bytesMax the [#bytes] at which the turn [#isFull]
  public TurnChanges(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public void insert(StoredItem item) {
    bytes += item.head().sizeBytes();
    items.add(item);
    firstWritten = Math.min(firstWritten, Position.number(item.position()));
    touch();
  }

  /// Moves a row. If this turn has inserted the row, [#batch] inserts it at its new position
  /// instead.
  public void move(ItemHead row, Move move) {
    assert move.from() == row.position() : "the move is that of another row";
    assert moves.isEmpty() || Position.number(moves.getLast().to()) < Position.number(move.to())
        : "indexOf needs the moves in the order of their new positions";
    if (!writes(move.from())) {
      bytes += MOVE_FACTOR * row.sizeBytes();
      movedBytes += row.sizeBytes();
    }
    moves.add(move);
    firstWritten = Math.min(firstWritten, Position.number(move.to()));
    take(move.from());
  }

  /// Replaces this turn's move to the same position.
  public void amend(Move move) {
    Move replaced = moves.set(indexOf(move.to(), moves, Move::to), move);
    assert replaced.from() == move.from() : "an amended move must move the same row";
  }

  /// Cancels this turn's move to `position`. The caller must move or delete the row afterwards.
  ///
  /// @return the position at which the row is stored
  public long unmove(long position) {
    taken().add(position);
    expectedRemovals--;
    return moves.remove(indexOf(position, moves, Move::to)).from();
  }

  /// Deletes a row. If this turn would have written the row, that write is dropped instead.
  public void remove(ItemHead row) {
    bytes += row.sizeBytes() / DELETE_DIVISOR;
    remove(row.position());
  }

  private void remove(long position) {
    if (writes(position)) {
      unwrite(position);
      return;
    }
    if (removedCount == removed.length) {
      removed = Arrays.copyOf(removed, removedCount * 2);
    }
    removed[removedCount++] = position;
    take(position);
  }

  private void unwrite(long position) {
    taken().add(position);
    int index = indexOf(position, moves, Move::to);
    if (index < 0) {
      int inserted = indexOf(position, items, StoredItem::position);
      if (inserted < 0) {
        // Only a later owner can have written the row. The reload will find that out.
        throw new StorageException.Unavailable(
            "expected to own the partition but storage has the later row " + position, null);
      }
      items.remove(inserted);
    } else {
      expectedRemovals--;
      remove(moves.remove(index).from());
    }
  }

  /// Whether this turn inserts the row at `position`, or moves it there.
  public boolean writes(long position) {
    return Position.number(position) >= firstWritten;
  }

  /// Returns the row that this turn inserts at `position`, or null.
  public @Nullable StoredItem inserted(long position) {
    int index = indexOf(position, items, StoredItem::position);
    return index < 0 ? null : items.get(index);
  }

  /// Returns this turn's move to `position`, or null.
  public @Nullable Move movedTo(long position) {
    int index = indexOf(position, moves, Move::to);
    return index < 0 ? null : moves.get(index);
  }

  /// Finds `position` by binary search.
  ///
  /// @param written sorted by [Position#number], which is the order in which positions are assigned
  /// @return the index, or -1 if no element has `position`
  private static <T> int indexOf(long position, List<T> written, ToLongFunction<T> positionOf) {
    int low = 0;
    int high = written.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long at = positionOf.applyAsLong(written.get(middle));
      if (at == position) {
        return middle;
      }
      if (Position.number(at) < Position.number(position)) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  private void take(long position) {
    expectedRemovals++;
    if (taken != null) {
      taken.add(position);
    }
    touch();
  }

  /// Whether this turn deletes the row at `position`, or moves it away.
  public boolean takes(long position) {
    return taken().contains(position);
  }

  private Set<Long> taken() {
    Set<Long> all = taken;
    if (all == null) {
      all = new HashSet<>();
      for (int i = 0; i < removedCount; i++) {
        all.add(removed[i]);
      }
      for (Move move : moves) {
        all.add(move.from());
      }
      taken = all;
    }
    return all;
  }

  public void lease(StoredLease lease) {
    leases.put(lease.id(), lease);
    touch();
  }

  /// Deletes a row of the `lease` table. If this turn would have written it, that write is dropped
  /// instead.
  public void endLease(long id) {
    if (!dropLease(id)) {
      endedLeases.add(id);
    }
    touch();
  }

  /// Drops the write of a lease that this turn has added.
  ///
  /// @return false if this turn has not added the lease
  public boolean dropLease(long id) {
    return leases.remove(id) != null;
  }

  /// Inserts a key. If this turn has removed the same permanent key, the two changes cancel out,
  /// and the stored row stays unchanged.
  public void addKey(KeyEntry entry) {
    if (entry.minute() == KeyEntry.KEPT && removedKeys.remove(entry.hash())) {
      return;
    }
    keys.put(entry.hash(), entry);
    touch();
  }

  /// Deletes a permanent key. If this turn would have written it, that write is dropped instead.
  public void removeKey(KeyHash hash) {
    if (keys.remove(hash) == null) {
      removedKeys.add(hash);
    }
    touch();
  }

  /// Returns the key that this turn inserts with this hash, or null.
  public @Nullable KeyEntry added(KeyHash hash) {
    return keys.get(hash);
  }

  public boolean removes(KeyHash hash) {
    return removedKeys.contains(hash);
  }

  /// Inserts or replaces a row of the `state` table. The last change of a key in this turn applies.
  public void putState(StateEntry entry) {
    state().put(entry);
    touch();
  }

  /// Like [#putState], for a row with a user's data, which counts towards [#bytes].
  public void putContent(StateEntry entry) {
    bytes += entry.sizeBytes();
    putState(entry);
  }

  /// Whether the turn can take a change of state that could also be left to a later turn.
  public boolean hasRoomForState() {
    return state == null || state.size() < StateChanges.MAX / 2;
  }

  /// Deletes a row of the `state` table, if it exists.
  public void deleteState(StateKey key) {
    state().delete(key);
    touch();
  }

  private StateChanges.Builder state() {
    if (state == null) {
      state = new StateChanges.Builder();
    }
    return state;
  }

  public void lowWater(LowWater mark) {
    lowWater = mark;
    empty = false;
  }

  /// Returns the new low-water mark, or null if it is unchanged.
  public @Nullable LowWater lowWater() {
    return lowWater;
  }

  private void touch() {
    empty = false;
    rows++;
  }

  public boolean isEmpty() {
    return empty;
  }

  /// Returns the work that the inserted, moved and deleted rows cause in the database, in bytes.
  public long bytes() {
    return bytes;
  }

  /// Returns the size of the rows that this turn moves.
  public long movedBytes() {
    return movedBytes;
  }

  /// Whether further rows must be left to a later turn.
  public boolean isFull() {
    return bytes >= bytesMax;
  }

  public void beginCommand() {
    bytesBeforeCommand = bytes;
  }

  /// Whether the current command alone has reached the limit. Only such a command is divided, so
  /// other callers' large items never make a small command lose its atomicity.
  public boolean isFilledByCommand() {
    return bytes - bytesBeforeCommand >= bytesMax;
  }

  /// Whether the turn can take a command that inserts `more` bytes. An empty turn takes any.
  public boolean fits(long more) {
    if (state != null && state.size() >= STATE_BEFORE_COMMAND_MAX) {
      return false;
    }
    return bytes == 0 || (!isFull() && bytes + more <= bytesMax);
  }

  /// Returns the size of the rows that the turn can still move.
  public long movableBytes() {
    return (bytesMax - bytes) / MOVE_FACTOR;
  }

  /// Returns the size of the rows that one command may move in a turn.
  public long movableByCommand() {
    return bytesMax / MOVE_FACTOR;
  }

  /// Returns the size of the rows that one command may delete in a turn.
  public long deletableByCommand() {
    return bytesMax * DELETE_DIVISOR;
  }

  /// Returns the size of the rows that the turn can still delete.
  public long deletableBytes() {
    return (bytesMax - bytes) * DELETE_DIVISOR;
  }

  /// Marks the turn as too large to be sent. The loop treats it as if the database had rejected it.
  public void markTooLarge() {
    tooLarge = true;
  }

  public boolean isTooLarge() {
    return tooLarge;
  }

  /// Returns the number of row changes so far, including those that cancelled each other out.
  public int rows() {
    return rows;
  }

  /// Returns how many stored rows this turn deletes or moves. The loop compares this with the
  /// number that the store reports.
  public int expectedRemovals() {
    return expectedRemovals - (int) moves.stream().filter(this::movesInsertedRow).count();
  }

  private boolean movesInsertedRow(Move move) {
    return writes(move.from()) && inserted(move.from()) != null;
  }

  /// Returns the new rows, each at the position that it has at the end of the turn.
  private List<StoredItem> insertedRows() {
    Map<Long, Move> bySource = new HashMap<>();
    moves.stream().filter(this::movesInsertedRow).forEach(move -> bySource.put(move.from(), move));
    if (bySource.isEmpty()) {
      return items;
    }
    return items.stream()
        .map(row ->
            bySource.get(row.position()) instanceof Move move
                ? new StoredItem(row.head().after(move), row.content().after(move))
                : row)
        .sorted(Comparator.comparingLong(row -> Position.number(row.position())))
        .toList();
  }

  public Batch batch(Opened partition, TurnToken token) {
    long[] sorted = Arrays.copyOf(removed, removedCount);
    Arrays.sort(sorted);
    return new Batch(
        partition,
        token,
        insertedRows(),
        moves.stream().filter(move -> !movesInsertedRow(move)).toList(),
        sorted,
        List.copyOf(leases.values()),
        endedLeases.build().sorted().toArray(),
        List.copyOf(keys.values()),
        List.copyOf(removedKeys),
        lowWater,
        state == null ? StateChanges.NONE : state.build(),
        bytes,
        movedBytes);
  }
}
