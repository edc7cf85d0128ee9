package io.querator.queue;

/// A request that a partition loop executes in a turn; see [Partition#call]. `R` is the type of the
/// result in [Outcome.Done]. Times are microseconds since 1970.
///
/// The commands are grouped by subject into the permitted interfaces.
public sealed interface Command<R>
    permits AddCommand,
        ControlCommand,
        InspectCommand,
        JobCommand,
        LeaseCommand,
        RemovalCommand,
        TransferCommand {
  /// A time in the past, which means no delay.
  long AT_ONCE = 0;

  /// Returns how many items the command adds or refers to, for the limits of the mailbox and the
  /// turn.
  default int items() {
    return 1;
  }

  /// Returns an upper bound for the size of the content that the command adds.
  default long bytes() {
    return 0;
  }

  /// Whether the command may wait briefly in the mailbox to share a commit with others.
  default boolean gathers() {
    return false;
  }

  /// Returns the command that handles the remaining items, after a turn had room for only some. It
  /// must ignore the items that have been handled.
  default Command<R> continued() {
    return this;
  }

  /// Combines the results of two turns that have each executed a part of the command.
  default R combine(R first, R next) {
    return first;
  }

  /// Whether the command adds new items at a client's request, which a pause for producers forbids.
  default boolean produces() {
    return this instanceof AddCommand.Produce
        || this instanceof AddCommand.AtAffinityKey<?>(_, AddCommand.Produce _)
        || this instanceof ControlCommand.Schedules<?>(CronRequest.RunNow _);
  }

  /// Whether the command brings items whose sender forgets them once the command is acknowledged.
  default boolean bringsItems() {
    return produces()
        || this instanceof AddCommand.Import
        || this instanceof AddCommand.AtAffinityKey<?>(_, var brought) && brought.bringsItems()
        || this instanceof TransferCommand.Accept
        || this instanceof TransferCommand.AcceptOutbox;
  }
}
