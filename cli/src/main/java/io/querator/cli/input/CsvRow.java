package io.querator.cli.input;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.Reader;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A row of a CSV file.
///
/// @param line where the row starts, counted from 1
record CsvRow(long line, List<String> cells) {
  /// Numbers, dates, times, mail addresses and URLs, which are values and not names of columns.
  private static final Pattern VALUE =
      Pattern.compile(
          "[-+]?\\d[-+\\d.,:/TZ ]*|[^@\\s]+@[^@\\s]+|\\w+://.*|/.+|.+\\.(?i:png|jpe?g|pdf)");

  private static final Pattern TOTAL =
      Pattern.compile("(?i)(grand |sub-?)?(totals?|totale|totaal|sum|summe|gesamt) ?:?");

  /// The hyphen, the en dash, the em dash and the minus sign.
  private static final String DASHES = "-–—−";

  CsvRow(CsvRecord record) {
    this(record.getStartingLineNumber(), record.getFields());
  }

  /// Reads rows of any length, including empty ones.
  static CsvReader<CsvRecord> reader(Reader text, char separator) {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .skipEmptyLines(false)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .allowUnclosedQuote(false)
        .trimWhitespacesAroundQuotes(true)
        .ofCsvRecord(text);
  }

  /// The number of cells that are not blank.
  int filled() {
    return (int) cells.stream().filter(cell -> !cell.isBlank()).count();
  }

  /// The cells that have content. Spreadsheets show an empty cell as blank or as a dash.
  Stream<String> contents() {
    return cells.stream().map(String::strip).filter(cell -> !isDashes(cell));
  }

  private static boolean isDashes(String cell) {
    return cell.chars().allMatch(c -> DASHES.indexOf(c) >= 0);
  }

  /// The number of cells, without the blank ones at the end.
  int width() {
    int width = cells.size();
    while (width > 0 && cells.get(width - 1).isBlank()) {
      width--;
    }
    return width;
  }

  /// Whether a cell is evidently not the name of a column.
  boolean hasValue() {
    return cells.stream().anyMatch(cell -> VALUE.matcher(cell.strip()).matches());
  }

  /// Whether the row starts with a label such as "Total".
  boolean looksLikeTotal() {
    return TOTAL.matcher(contents().findFirst().orElse("")).matches();
  }
}
