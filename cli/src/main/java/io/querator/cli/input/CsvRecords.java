package io.querator.cli.input;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One record for each row below the header that is not blank. The payload is a JSON object.
final class CsvRecords implements Records {
  /// The header line of a file that has no header.
  static final long NO_HEADER = 0;

  private static final String ADVICE =
      ". If the file was misread, give --separator or --header-line, or use --format lines";

  private final Source source;
  private final CsvLayout layout;
  private final long headerLine;
  private final Set<String> columns;
  private final boolean allRows;
  private final Map<String, Integer> columnIndexes = new HashMap<>();
  private @Nullable CsvHeader header;
  private @Nullable UnitsRow units;
  private long nextLine = 1;
  private long skippedRows;
  private long records;
  private long shortRows;
  private long firstShortLine;
  private long firstTotalLine;
  private int filledMin = Integer.MAX_VALUE;

  /// The line of the latest row if it fills far fewer cells than every row above it, or 0.
  private long sparseLastLine;

  /// @param columns the columns whose values the records report
  /// @param allRows whether a row that looks like totals or units is a record, and not an error
  CsvRecords(
      Source source, CsvLayout layout, long headerLine, Set<String> columns, boolean allRows) {
    this.allRows = allRows;
    this.source = source;
    this.layout = layout;
    this.headerLine = headerLine;
    this.columns = columns;
  }

  @Override
  public void read(Consumer<InputRecord> taker, Runnable idle) throws IOException {
    try (CsvReader<CsvRecord> reader = CsvRow.reader(source.text(), layout.separator())) {
      for (CsvRecord record : reader) {
        CsvRow row = new CsvRow(record);
        nextLine = row.line() + 1 + row.cells().stream().mapToLong(CsvRecords::lineBreaks).sum();
        if (row.line() >= layout.firstLine() && row.filled() > 0) {
          take(row, taker);
        }
      }
    } catch (CsvParseException e) {
      throw e.getCause() instanceof UsageException notText
          ? notText
          : source.error(nextLine, problem(e));
    }
    if (!allRows) {
      refuseRowsWithoutData();
    }
    report();
  }

  private void refuseRowsWithoutData() {
    String problem = "this looks like a row of %s; remove it, or add --all-rows if it is an item";
    if (units != null && units.isConfirmed()) {
      throw source.error(units.line(), problem.formatted("units"));
    }
    long totalLine = firstTotalLine > 0 ? firstTotalLine : sparseLastLine;
    if (totalLine > 0) {
      throw source.error(totalLine, problem.formatted("totals"));
    }
  }

  private static long lineBreaks(String cell) {
    return cell.indexOf('\n') < 0 ? 0 : cell.chars().filter(c -> c == '\n').count();
  }

  private static String problem(CsvParseException e) {
    String message = String.valueOf(e.getMessage());
    if (message.contains("after closing quote")) {
      return "text follows a closing quote; write a quote inside a quoted cell as \"\"" + ADVICE;
    }
    return message.startsWith("Unclosed")
        ? "a quoted cell has no closing quote"
        : "this row is too large, or a quoted cell has no closing quote";
  }

  private void take(CsvRow row, Consumer<InputRecord> taker) throws IOException {
    if (row.line() < headerLine) {
      skippedRows++;
      return;
    }
    if (header == null) {
      header = header(row);
    }
    // Files that were joined repeat their header.
    if (!row.cells().equals(header.row().cells())) {
      checkWidth(row, header.row());
      watchForUnits(row);
      watchForTotal(row);
      Map<String, String> values = new HashMap<>();
      for (Map.Entry<String, Integer> column : columnIndexes.entrySet()) {
        values.put(column.getKey(), header.cell(row, column.getValue()));
      }
      records++;
      taker.accept(new InputRecord(row.line(), header.json(row), true, values));
    }
  }

  private CsvHeader header(CsvRow first) {
    if (headerLine != NO_HEADER && first.line() != headerLine) {
      throw source.error(headerLine, "no header starts in this line");
    }
    CsvHeader found =
        new CsvHeader(
            headerLine == NO_HEADER
                ? new CsvRow(first.line(), Collections.nCopies(first.cells().size(), ""))
                : first);
    for (String name : columns) {
      String missing = "there is no column '" + name + "', only " + found.summary();
      columnIndexes.put(
          name, found.indexOf(name).orElseThrow(() -> source.error(first.line(), missing)));
    }
    return found;
  }

  private void checkWidth(CsvRow row, CsvRow names) {
    boolean isTooWide = row.width() > names.cells().size();
    boolean isShort = row.cells().size() < names.width();
    if (isTooWide || (isShort && row.cells().size() == 1)) {
      throw source.error(
          row.line(),
          "this row has %s, but line %d has %d%s%s"
              .formatted(
                  Words.count(row.width(), "cell"),
                  names.line(),
                  isTooWide ? names.cells().size() : names.width(),
                  isTooWide ? "; put quotes around a cell that contains the separator" : "",
                  ADVICE));
    }
    if (isShort && shortRows++ == 0) {
      firstShortLine = row.line();
    }
  }

  private void watchForUnits(CsvRow row) {
    if (units != null) {
      units.compareWith(row);
    } else if (records == 0 && headerLine != NO_HEADER) {
      units = UnitsRow.of(row).orElse(null);
    }
  }

  private void watchForTotal(CsvRow row) {
    // A row of units says nothing about how many cells the data fills.
    long rowsAbove = units == null ? records : records - 1;
    if (rowsAbove < 0) {
      return;
    }
    if (firstTotalLine == 0 && row.looksLikeTotal()) {
      firstTotalLine = row.line();
    }
    int filled = (int) row.contents().count();
    sparseLastLine = rowsAbove > 1 && filled <= filledMin / 2 ? row.line() : 0;
    filledMin = Math.min(filledMin, filled);
  }

  private void report() {
    if (records == 0 && skippedRows > 0) {
      throw source.error(headerLine, "there are no rows below this header line" + ADVICE);
    }
    if (header != null) {
      source.note(
          "read as CSV with the columns "
              + header.summary()
              + (skippedRows == 0
                  ? ""
                  : "; skipped %s above the header in line %d"
                      .formatted(Words.count(skippedRows, "row"), headerLine)));
    }
    if (shortRows > 0) {
      source.note(
          "added empty cells to %s with fewer cells than the header, first in line %d"
              .formatted(Words.count(shortRows, "row"), firstShortLine));
    }
  }
}
