package io.querator.storage.state;

/// The kinds of records in the `state` table, which holds all new state of a partition.
///
/// To store something new, add a constant here, a record class that encodes its key and value, and
/// a row in `docs/internals/stored-format.md`. Numbers are stored, so never change or reuse one.
public enum StateKind implements StoredKind {
  /// A numbered batch of items that this partition is sending to another partition.
  TRANSFER_BATCH(1),
  /// The last batch that this partition accepted or declined from one sender.
  TRANSFER_RECEIPT(2),
  /// The first row that this partition sends in a numbered batch.
  TRANSFER_START(3),

  /// The last batch that this partition accepted or declined from one outbox.
  OUTBOX_RECEIPT(4),

  /// The counts of this partition's kept and outgoing rows.
  CHAIN_SUMMARY(5),

  /// How far one subscription has copied this partition's kept items.
  SUBSCRIPTION_CURSOR(6),

  /// See [JobFormatMark].
  JOB_FORMAT(7),

  /// The totals and the latest ids of one job's checkpoints.
  CHECKPOINT_INDEX(10),

  /// A full page of the ids of one job's checkpoints.
  CHECKPOINT_IDS(11),

  /// The outcome of one step of a job, or one signal.
  CHECKPOINT(12),

  /// A checkpoint whose value is too large for its [#CHECKPOINT] record, under the same key.
  LARGE_CHECKPOINT(13),

  /// The jobs that this partition took back during a redrive, because they could not be resumed.
  REFUSED_RESUMES(14),

  /// Leased items that have been cancelled.
  CANCEL_MARK(8),

  /// Cancelled jobs whose parts this partition is removing.
  TOMBSTONE(9),

  /// A cancellation on its way to the queues of the parts.
  OUTGOING_CANCELLATION(17);

  private final int number;

  StateKind(int number) {
    this.number = number;
  }

  /// Whether the kind belongs to checkpoints, of which a partition may have millions.
  public boolean isCheckpoint() {
    return CHECKPOINT_INDEX.number <= number && number <= LARGE_CHECKPOINT.number;
  }

  /// The value of the `kind` column, from 1 to 9999.
  public int number() {
    return number;
  }

  @Override
  public String table() {
    return "state";
  }

  @Override
  public String code() {
    return Integer.toString(number);
  }

  /// @throws IllegalArgumentException if no kind has this number
  public static StateKind of(int number) {
    for (StateKind kind : values()) {
      if (kind.number == number) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown kind of state: " + number);
  }
}
