package io.querator.client.work;

import io.querator.client.internal.base.TaskRules;
import io.querator.client.internal.values.JsonValues;
import io.querator.client.message.QueuePart;
import io.querator.client.message.QueuePartCounts;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// The parts of an item's last split. Iterating reads the parts that have ended from the node, page
/// by page and in the order of the split.
///
/// If the split's timeout has passed, [#completed] and [#failed] add up to less than [#total].
public final class Parts implements Iterable<Parts.Part> {
  final TaskRules rules;

  private final QueuePartCounts counts;
  private final IntFunction<List<QueuePart>> pages;

  /// A part that has ended.
  ///
  /// @param number its index in the split, from 0
  /// @param resultText its result as it was sent, or empty
  /// @param reason why it failed: `attempts`, `expired`, `rejected`, `cancelled`, `no_queue` or
  ///   `removed`. Empty if it was completed
  /// @param error its last error, or empty
  /// @param origin its [Item#origin()], or empty if it never reached its queue
  public record Part(int number, String resultText, String reason, String error, String origin) {
    public boolean ok() {
      return reason.isEmpty();
    }

    /// Reads the result as JSON.
    ///
    /// If the tasks have their own mapper, call this on the handler's thread or in a step.
    public <R> R result(Class<R> type) {
      return JsonValues.current().parse(resultText, type);
    }
  }

  /// @param pages returns the page that starts at a part number
  Parts(TaskRules rules, QueuePartCounts counts, IntFunction<List<QueuePart>> pages) {
    this.rules = rules;
    this.counts = counts;
    this.pages = pages;
  }

  public int total() {
    return counts.getTotal();
  }

  public int completed() {
    return counts.getCompleted();
  }

  public int failed() {
    return counts.getFailed();
  }

  /// Whether all parts were completed. This is true for an item that has not split.
  public boolean ok() {
    return completed() == total();
  }

  public Stream<Part> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  @Override
  public Iterator<Part> iterator() {
    return new Iterator<>() {
      private final Deque<QueuePart> page = new ArrayDeque<>();
      private int left = completed() + failed();
      private int pivot;

      @Override
      public boolean hasNext() {
        return left > 0;
      }

      @Override
      public Part next() {
        if (left == 0) {
          throw new NoSuchElementException();
        }
        if (page.isEmpty() && !page.addAll(pages.apply(pivot))) {
          throw new IllegalStateException(
              "the parts are no longer available, because the item's lease has ended");
        }
        QueuePart part = page.remove();
        left--;
        pivot = part.getPart() + 1;
        return new Part(
            part.getPart(), part.getResult(), part.getReason(), part.getError(), part.getOrigin());
      }
    };
  }
}
