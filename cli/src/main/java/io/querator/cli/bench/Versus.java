package io.querator.cli.bench;

import io.querator.cli.shell.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Two runs in a row, without and with a change, such as consumers that use [Timed#NEXT].
public record Versus(Figures without, Figures with) {
  /// Pairs each run that used `queue.next` with the preceding run that did not.
  static List<Versus> pairs(List<Figures> figures) {
    List<Versus> pairs = new ArrayList<>();
    for (Figures one : figures) {
      figures.stream()
          .filter(other -> other.run() == one.run() - 1 && other.batch() == one.batch())
          .filter(other -> one.isByNext() && !other.isByNext())
          .map(other -> new Versus(other, one))
          .forEach(pairs::add);
    }
    return pairs;
  }

  public Versus turned() {
    return new Versus(with, without);
  }

  /// A table with a row for each batch size.
  static String text(List<Versus> pairs) {
    Table table = Table.ofNumbers("batch", "pairs", "items/s", "database CPU", "node CPU");
    for (int batch : pairs.stream().map(pair -> pair.with.batch()).distinct().toList()) {
      List<Versus> same = pairs.stream().filter(pair -> pair.with.batch() == batch).toList();
      table.row(
          Integer.toString(batch),
          Integer.toString(same.size()),
          ratio(same, Figures::itemsPerSecond),
          ratio(same, Figures::databaseSecondsPerMillion),
          ratio(same, Figures::nodeSecondsPerMillion));
    }
    return "queue.next, as a multiple of lease and complete: median (least to most); CPU: of an item\n"
        + table.text();
  }

  private static String ratio(List<Versus> pairs, Function<Figures, @Nullable Double> figure) {
    List<Double> ratios =
        pairs.stream().map(pair -> pair.ratio(figure)).filter(Objects::nonNull).sorted().toList();
    return ratios.isEmpty()
        ? "unknown"
        : String.format(
            Locale.ROOT,
            "%.2f (%.2f to %.2f)",
            ratios.get(ratios.size() / 2),
            ratios.getFirst(),
            ratios.getLast());
  }

  /// @return null where the figure could not be read
  public @Nullable Double ratio(Function<Figures, @Nullable Double> figure) {
    Double before = figure.apply(without);
    Double after = figure.apply(with);
    return before == null || after == null || before == 0 ? null : after / before;
  }
}
