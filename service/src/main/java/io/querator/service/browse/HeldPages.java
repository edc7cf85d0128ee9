package io.querator.service.browse;

import io.querator.queue.InspectCommand;
import io.querator.queue.InspectCommand.LeasedRows;
import io.querator.queue.InspectCommand.MarkedRows;
import io.querator.service.browse.HeadPages.Source;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.PositionRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Finds the rows that a lease or a group's head marker refers to, page by page. The partition loop
/// knows their positions, whereas the storage could find them only by reading all of its leases.
/// Each [Source] is used by one thread.
///
/// @param loop executes a command in the partition loop
record HeldPages(HeadPages heads, Function<InspectCommand<long[]>, long[]> loop) {
  /// Enough for a listing with the default limit.
  private static final int ROWS = 200;

  /// The loop looks at each of its leases to answer a [LeasedRows], so one answer covers many
  /// pages.
  private static final int LEASED_POSITIONS = 10_000;

  Source leased(PositionRange range) {
    return windows(range, LEASED_POSITIONS, LeasedRows::new, _ -> List.of());
  }

  /// Returns the rows with markers, merged with other rows.
  ///
  /// @param others returns the other rows in a part of `range`. A part ends with the last row of a
  ///   page of markers, so that a listing does not search far beyond the rows that it returns
  Source marked(PositionRange range, Function<PositionRange, List<Source>> others) {
    return windows(range, ROWS, MarkedRows::new, others);
  }

  /// @param max how many positions each command asks for
  private Source windows(
      PositionRange range,
      int max,
      BiFunction<PositionRange, Integer, InspectCommand<long[]>> command,
      Function<PositionRange, List<Source>> others) {
    return new Source() {
      private PositionRange rest = range;
      private boolean isLastWindow = range.isEmpty();
      private Source window = List::of;

      @Override
      public List<ItemHead> next() {
        List<ItemHead> rows = window.next();
        while (rows.isEmpty() && !isLastWindow) {
          window = nextWindow();
          rows = window.next();
        }
        return rows;
      }

      private Source nextWindow() {
        long[] positions = loop.apply(command.apply(rest, max));
        isLastWindow = positions.length < max;
        long to = isLastWindow ? rest.to() : positions[max - 1];
        List<Source> sources = new ArrayList<>(others.apply(new PositionRange(rest.from(), to)));
        sources.add(heads.at(positions, ROWS));
        rest = new PositionRange(to + 1, rest.to());
        return new MergedPages(heads.opened().key(), sources);
      }
    };
  }
}
