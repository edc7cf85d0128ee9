package io.querator.cli.shell;

import java.util.ArrayList;
import java.util.List;

/// Collects rows of text for a [Layout] that is as wide as they need.
public final class Table {
  private final List<Column<List<String>>> columns = new ArrayList<>();
  private final List<List<String>> rows = new ArrayList<>();

  private Table(Column.Kind kind, String... heads) {
    for (String head : heads) {
      int index = columns.size();
      columns.add(new Column<>(head, kind, row -> row.get(index)));
    }
  }

  /// Creates a left-aligned table.
  public static Table ofWords(String... heads) {
    return new Table(Column.Kind.FIXED, heads);
  }

  /// Creates a right-aligned table.
  public static Table ofNumbers(String... heads) {
    return new Table(Column.Kind.NUMBER, heads);
  }

  /// @throws IllegalArgumentException if the number of cells differs from the number of columns
  public void row(String... cells) {
    if (columns.size() != cells.length) {
      throw new IllegalArgumentException(
          "expected %d cells but found %d".formatted(columns.size(), cells.length));
    }
    rows.add(List.of(cells));
  }

  public String text() {
    return String.join("\n", new Layout<>(columns, Integer.MAX_VALUE).lines(rows));
  }
}
