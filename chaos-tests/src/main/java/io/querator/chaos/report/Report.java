package io.querator.chaos.report;

import io.querator.chaos.check.Checker;
import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Judges a recorded history and writes a page beside it.
///
/// @param page the file
public record Report(Figures figures, Checker.Verdict verdict, Path page) {
  /// @param history the file of a whole history
  public static Report of(Path history) throws IOException {
    List<Entry> entries = History.read(history);
    Checker.Verdict verdict = Checker.check(entries);
    Figures figures = Figures.of(entries, verdict);
    Path page = history.resolveSibling("report.html");
    Files.writeString(page, Page.of(entries, figures, verdict));
    return new Report(figures, verdict, page);
  }

  /// Returns a line about the inconclusive findings, if there are any. `bin/test` recognizes its
  /// first word in the output of a test or a search, and repeats it in its summary.
  public Optional<String> inconclusiveLine() {
    return verdict.inconclusive().stream()
        .findFirst()
        .map(first ->
            "INCONCLUSIVE: %s late, such as %s: %s"
                .formatted(verdict.inconclusive().size(), first.lateness().rule(), first.text()));
  }
}
