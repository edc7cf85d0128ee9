package io.querator.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.querator.cli.shell.Input;
import io.querator.cli.text.UsageException;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that describe the format of an input, and the rules that apply without them.
///
/// Lines are the default, and may contain commas and brackets. Another format is detected only from
/// the file's extension, from a `sep=` line, or from a JSON array that spans several lines.
public final class InputOptions {
  /// How the input is split into records.
  enum Format {
    LINES,
    CSV,
    JSON
  }

  private static final String UNCHECKED_LINES = "; to send any text, use --format lines";

  private static final Pattern COLUMN_NAMES =
      Pattern.compile(
          "\"?\\p{L}[\\p{L}\\d_ ]{0,40}\"?([,;\t]\"?\\p{L}[\\p{L}\\d_ ]{0,40}\"?){1,99}");

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "lines, csv or json; default: by the file's extension, json for an array that spans"
              + " several lines, and otherwise lines")
  private @Nullable Format format;

  @Option(
      names = "--separator",
      paramLabel = "CHAR",
      description = "the CSV separator, or the word tab; default: detected")
  private @Nullable String separator;

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description = "the line of the CSV header, or 0 if there is no header; default: detected")
  private @Nullable Integer headerLine;

  @Option(
      names = "--all-rows",
      description = "accept CSV rows that look like totals or units, instead of refusing the file")
  private boolean allRows;

  /// What the command asks of an input.
  ///
  /// @param charset the encoding that the user has named, if any
  /// @param columns the CSV columns or JSON keys whose values the records report
  /// @param recordChars the most characters that one record may have
  public record Request(@Nullable Charset charset, Set<String> columns, int recordChars) {}

  /// An input whose format is known. Closing it closes the input.
  public record Opened(Records records, Reader text) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      text.close();
    }
  }

  public boolean isAnyGiven() {
    return format != null || hasCsvOptions();
  }

  private boolean hasCsvOptions() {
    return separator != null || headerLine != null;
  }

  /// @param notes receives what the user should know about how the input is read
  /// @throws UsageException if the options contradict each other, or the input is ambiguous
  public Opened open(Input input, Request request, Consumer<String> notes) throws IOException {
    check(request);
    String name = input.name().toLowerCase(Locale.ROOT);
    boolean isCsv =
        format == null
            ? hasCsvOptions() || name.endsWith(".csv") || name.endsWith(".tsv")
            : format == Format.CSV;
    Reader text = input.reader(requireNonNullElse(request.charset(), UTF_8));
    int chars = request.recordChars();
    Source source = new Source(input.name(), new Lookahead(text, chars), chars, notes);
    try {
      Format chosen =
          isCsv ? Format.CSV : format != null ? format : detect(source, name, request.columns());
      boolean isJsonLines =
          JsonLines.hasExtension(name) || (name.endsWith(".json") && chosen == Format.LINES);
      if (isJsonLines && !isAnyGiven()) {
        source = source.asJsonLines(request.columns().isEmpty() ? UNCHECKED_LINES : "");
      }
      return new Opened(
          switch (chosen) {
            case LINES -> new LineRecords(source);
            case CSV -> csv(source, request.columns());
            case JSON -> new JsonRecords(source, request.columns());
          },
          text);
    } catch (IOException | UsageException e) {
      text.close();
      throw e;
    }
  }

  private void check(Request request) {
    if (hasCsvOptions() && format != null && format != Format.CSV) {
      throw new UsageException("--separator and --header-line apply only to --format csv");
    }
    if (format == Format.LINES && !request.columns().isEmpty()) {
      throw new UsageException("--column applies only to --format csv and --format json");
    }
    if (headerLine != null && headerLine < 0) {
      throw new UsageException("--header-line must be a line number, or 0 if there is no header");
    }
  }

  private static Format detect(Source source, String name, Set<String> columns) throws IOException {
    Lookahead text = source.text();
    String first = String.join("", text.lines(1));
    boolean isArray = first.stripLeading().startsWith("[");
    if (CsvLayout.SEPARATOR_LINE.matcher(first).matches()) {
      return Format.CSV;
    }
    if (!columns.isEmpty()) {
      boolean isJson =
          isArray
              || first.stripLeading().startsWith("{")
              || name.endsWith(".json")
              || JsonLines.hasExtension(name);
      return isJson ? Format.JSON : Format.CSV;
    }
    if (name.endsWith(".json")) {
      // Many tools write one value per line into .json files.
      boolean isLines =
          JsonPrefix.of(text.lines(1)) == JsonPrefix.COMPLETE
              && (!isArray || text.lines(2).size() > 1);
      return isLines ? Format.LINES : Format.JSON;
    }
    if (isArray
        && JsonPrefix.of(text.lines(1)) == JsonPrefix.OPEN
        && text.lines(2).size() > 1
        && JsonPrefix.of(text.lines(2)) != JsonPrefix.INVALID) {
      return Format.JSON;
    }
    if (first.startsWith("[{")) {
      source.note("each line is one item; for an item per array element, use --format json");
    } else if (COLUMN_NAMES.matcher(first).matches()) {
      source.note("each line is one item; if the first line is a CSV header, use --format csv");
    }
    return Format.LINES;
  }

  private Records csv(Source source, Set<String> columns) throws IOException {
    CsvLayout layout = CsvLayout.of(source.text(), separator());
    if (headerLine != null) {
      return new CsvRecords(source, layout, headerLine, columns, allRows);
    }
    Optional<CsvRow> first = layout.firstRow();
    long line = first.map(CsvRow::line).orElse(layout.firstLine());
    boolean isCertain = isAnyGiven() || !columns.isEmpty() || layout.firstLine() > 1;
    if (first.isPresent() && !isCertain && !layout.hasEvidentHeader()) {
      source.note(
          "found no CSV header, so each line is one item; if line %1$d is the header, use --header-line %1$d"
              .formatted(line));
      return new LineRecords(source);
    }
    if (first.filter(CsvRow::hasValue).isPresent()) {
      throw source.error(
          line,
          "this looks like data and not like a header. If it is the header, use --header-line %d; if the file has none, use --header-line 0"
              .formatted(line));
    }
    return new CsvRecords(
        source, layout, first.isPresent() ? line : CsvRecords.NO_HEADER, columns, allRows);
  }

  private @Nullable Character separator() {
    if (separator == null) {
      return null;
    }
    String text = List.of("tab", "\\t").contains(separator) ? "\t" : separator;
    if (!text.matches("[^\"\\r\\n]") || text.length() != 1) {
      throw new UsageException(
          "--separator must be one character other than a quote, or the word tab");
    }
    return text.charAt(0);
  }
}
