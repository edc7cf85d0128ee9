package io.querator.queue.transfer;

import static java.util.Objects.requireNonNull;

import io.querator.storage.Batch;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.StoredItem;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.redrive.KeptJoinRecord;
import io.querator.storage.state.redrive.RedriveNotice;
import java.util.List;
import java.util.stream.Stream;

/// A fault that a [RepairHistory] plants in its commits, to show that its checks notice.
enum RepairDefect {
  NONE,

  /// A redriven job does not replace the record of its death.
  RECORD_NOT_REPLACED,

  /// The notice about a job that went to another partition names an earlier death.
  NOTICE_IGNORED,

  /// A required part reports its death.
  DEATH_REPORTED,

  /// A dead part that has reported is still a part after a redrive.
  REPORTED_AGAIN,

  /// A resumed job starts at step 0.
  STEP_LOST,

  /// The join of a job is deleted when the job ends.
  RESULTS_LOST,

  /// Results are not tied to their job's kept record.
  RESULTS_STAY;

  Batch plant(Batch batch) {
    if (this == NONE) {
      return batch;
    }
    boolean redrives = batch.items().stream().anyMatch(RepairDefect::isRedriven);
    return new Batch(
        batch.partition(),
        batch.token(),
        batch.items().stream().map(row -> new StoredItem(row.head(), content(row))).toList(),
        batch.moves(),
        this == RECORD_NOT_REPLACED && redrives ? new long[0] : batch.removed(),
        batch.leases(),
        batch.endedLeases(),
        batch.keys().stream()
            .filter(key -> this != RESULTS_STAY || !KeptJoinRecord.is(key))
            .toList(),
        this == RESULTS_LOST ? withKeptJoins(batch) : batch.removedKeys(),
        batch.lowWater(),
        batch.state(),
        0,
        0);
  }

  private static List<KeyHash> withKeptJoins(Batch batch) {
    Stream<KeyHash> joins =
        batch.keys().stream()
            .filter(KeptJoinRecord::is)
            .map(key -> KeptJoinRecord.decode(key).join())
            .flatMap(join -> Stream.of(join, join.twin()));
    return Stream.concat(batch.removedKeys().stream(), joins).toList();
  }

  private static boolean isRedriven(StoredItem row) {
    List<ItemChain.Event> events = row.extra().chain().events();
    return !events.isEmpty() && events.getLast().isRedrive();
  }

  private ItemContent content(StoredItem row) {
    ItemExtra extra = row.extra();
    if (this == NOTICE_IGNORED && RedriveNotice.is(row.content())) {
      return new RedriveNotice(RedriveNotice.decode(row.content()).origin(), 1)
          .encode()
          .with(extra);
    }
    if (this == STEP_LOST && isRedriven(row)) {
      return row.content().with(extra.revived());
    }
    boolean isDeadLetter = !extra.death().equals(ItemExtra.Death.NONE);
    if (extra.chain().part() != null
        && (this == DEATH_REPORTED || (this == REPORTED_AGAIN && isDeadLetter))) {
      var json = ItemExtra.read(requireNonNull(extra.encode()));
      json.withObject("/chain/part").put("required", this == REPORTED_AGAIN);
      return row.content().with(ItemExtra.decode(ItemExtra.write(json)));
    }
    return row.content();
  }
}
