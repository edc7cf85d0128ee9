package io.querator.node.reference;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The generated parts of a Markdown page. Each starts with the line `<!-- generated: NAME -->`,
/// and ends with the line `<!-- end -->`.
public final class GeneratedBlocks {
  private static final Pattern BLOCK =
      Pattern.compile("(<!-- generated: (.+?) -->\n).*?(<!-- end -->)", Pattern.DOTALL);

  private GeneratedBlocks() {}

  /// Checks the blocks of a page, and returns its text. With `-Dquerator.update=true`, which
  /// `bin/generate-api` passes, it regenerates them first.
  ///
  /// @param generator returns the content of the block with the given name
  public static String assertUpToDate(Path page, UnaryOperator<String> generator)
      throws IOException {
    String text = Files.readString(page);
    assertThat(text).as("%s", page).containsPattern(BLOCK);
    String expected =
        BLOCK
            .matcher(text)
            .replaceAll(block ->
                "$1\n" + Matcher.quoteReplacement(generator.apply(block.group(2))) + "\n$3");
    if (Boolean.getBoolean("querator.update") && !expected.equals(text)) {
      Files.writeString(page, expected);
    }
    assertThat(page).as("%s is out of date; run bin/generate-api", page).hasContent(expected);
    return expected;
  }

  public static String table(List<String> head, Stream<List<String>> rows) {
    return line(head)
        + "|---".repeat(head.size())
        + "|\n"
        + rows.map(GeneratedBlocks::line).collect(joining());
  }

  public static String code(String text) {
    return "`" + text + "`";
  }

  private static String line(List<String> cells) {
    return cells.stream()
        .map(cell -> cell.replace("|", "\\|"))
        .collect(joining(" | ", "| ", " |\n"));
  }
}
