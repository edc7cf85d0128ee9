package io.querator.cli.input;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A row below the header that may hold only the units of its columns, such as `,,$,kg`.
///
/// Units are real data in some files. So the row counts only if the cells below its units have
/// numbers, and no further units.
final class UnitsRow {
  private static final String SYMBOL =
      "[a-z]{0,2}\\p{Sc}|[%‰]|°[cf]?|usd|eur|gbp|chf|jpy|cny|inr|cad|aud|sek|nok|dkk|pln|brl"
          + "|[mk]?g|t|lbs?|oz|[mck]?m[23²³]?|in|ft|mi|m?l|gal|m?s|sec|min|h|hrs?|hours|days"
          + "|[kmgt]i?b|bytes|[km]?wh?|[kmg]?hz|[hk]?pa|bar|mph|pcs|pieces|units";
  private static final String NAME = "(in )?(" + SYMBOL + ")(/(" + SYMBOL + "))?";

  private static final Pattern UNIT =
      Pattern.compile("(?i)" + NAME + "|\\(" + NAME + "\\)|\\[" + NAME + "]");
  private static final Pattern NUMBER = Pattern.compile("[-+(.\\p{Sc} ]*\\d");

  private final long line;
  private final List<Integer> columns;
  private boolean hasNumberBelow;
  private boolean hasUnitBelow;

  private UnitsRow(long line, List<Integer> columns) {
    this.line = line;
    this.columns = columns;
  }

  /// Returns empty if a cell of `row` has other content than a unit, or if none has a unit.
  static Optional<UnitsRow> of(CsvRow row) {
    List<Integer> columns =
        IntStream.range(0, row.cells().size())
            .filter(column -> UNIT.matcher(row.cells().get(column).strip()).matches())
            .boxed()
            .toList();
    return !columns.isEmpty() && columns.size() == row.contents().count()
        ? Optional.of(new UnitsRow(row.line(), columns))
        : Optional.empty();
  }

  long line() {
    return line;
  }

  /// Takes a later row of the file into account.
  void compareWith(CsvRow below) {
    for (int column : columns) {
      String cell = column < below.cells().size() ? below.cells().get(column).strip() : "";
      if (NUMBER.matcher(cell).lookingAt()) {
        hasNumberBelow = true;
      } else if (UNIT.matcher(cell).matches()) {
        hasUnitBelow = true;
      }
    }
  }

  boolean isConfirmed() {
    return hasNumberBelow && !hasUnitBelow;
  }
}
