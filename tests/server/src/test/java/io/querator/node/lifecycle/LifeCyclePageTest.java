package io.querator.node.lifecycle;

import static io.querator.node.lifecycle.Cell.TABLE;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobRules;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the reference page of the life cycle matches `tests/life-cycle.json`. With
/// `-Dquerator.update=true`, it regenerates the page's diagram and tables first.
class LifeCyclePageTest {
  private static final Path PAGE = Path.of("../../docs/reference/life-cycle.md");
  private static final Pattern BLOCK =
      Pattern.compile("(<!-- generated: (.+?) -->\n).*?(<!-- end -->)", Pattern.DOTALL);

  @Test
  void thePageIsUpToDate() throws IOException {
    String expected =
        BLOCK
            .matcher(Files.readString(PAGE))
            .replaceAll(
                block -> "$1\n" + Matcher.quoteReplacement(generate(block.group(2))) + "\n$3");

    if (Boolean.getBoolean("querator.update")) {
      Files.writeString(PAGE, expected);
    }

    assertThat(PAGE)
        .as("run this test with -Dquerator.update=true to regenerate the page")
        .hasContent(expected);
    Cell.operations()
        .forEach(operation -> assertThat(expected).contains("| " + title(operation) + " |"));
  }

  @Test
  void theTableHasEveryPhaseAndEveryRuleOfTheServer() {
    Stream<String> phases = Stream.of(JobPhase.values()).map(JobPhase::text);
    Stream<String> rules =
        Stream.of(JobRules.class.getMethods())
            .filter(method -> method.getDeclaringClass() == JobRules.class)
            .map(Method::getName);

    assertThat(Cell.names(TABLE.path("phases")))
        .containsExactlyElementsOf(Stream.concat(phases, Stream.of("gone")).toList());
    assertThat(TABLE.path("operations").findValuesAsText("rule")).hasSameElementsAs(rules.toList());
  }

  private static String generate(String block) {
    return switch (block) {
      case "diagram" -> diagram();
      case "phases" -> phases();
      case "rules" -> rules();
      default -> outcomes(List.of(block.split(" \\| ")));
    };
  }

  private static String diagram() {
    return TABLE
        .path("transitions")
        .valueStream()
        .map(transition -> "  " + transition.asText() + "\n")
        .collect(joining("", "```mermaid\nstateDiagram-v2\n", "```\n"));
  }

  private static String phases() {
    return table(
        List.of("Phase", "Meaning", title("look up")),
        TABLE
            .path("phases")
            .propertyStream()
            .map(phase ->
                List.of(
                    code(phase.getKey()),
                    phase.getValue().path("meaning").asText(),
                    olderFields(phase.getKey()))));
  }

  /// A phase that is too brief to be tested has its own text, as has `gone`.
  private static String olderFields(String phase) {
    JsonNode given = TABLE.path("phases").path(phase).path("state");
    return given.isTextual()
        ? given.asText()
        : cell("look up", phase, fields -> code(fields.replace(", ", "` and `")));
  }

  private static String outcomes(List<String> operations) {
    return table(
        Stream.concat(Stream.of("Job"), operations.stream().map(LifeCyclePageTest::title)).toList(),
        Cell.names(TABLE.path("rows")).stream()
            .map(row ->
                Stream.concat(
                        Stream.of(row.replaceFirst("^\\w+", "`$0`")),
                        operations.stream()
                            .map(operation ->
                                cell(
                                    operation,
                                    row,
                                    text -> text.replaceFirst("→ (\\w+)", "→ `$1`"))))
                    .toList()));
  }

  private static String cell(String operation, String row, Function<String, String> style) {
    String alone = style.apply(new Cell(operation, row, false).expected());
    String grouped = style.apply(new Cell(operation, row, true).expected());
    return alone.equals(grouped) ? alone : alone + "; in a group: " + grouped;
  }

  private static String rules() {
    return table(
        List.of("Column", "Method"),
        TABLE
            .path("operations")
            .valueStream()
            .filter(operation -> operation.has("rule"))
            .collect(
                groupingBy(
                    operation -> operation.path("rule").asText(),
                    LinkedHashMap::new,
                    mapping(operation -> operation.path("title").asText(), joining("<br>"))))
            .entrySet()
            .stream()
            .map(rule -> List.of(rule.getValue(), code("JobRules." + rule.getKey()))));
  }

  private static String title(String operation) {
    return TABLE.path("operations").required(operation).path("title").asText();
  }

  private static String table(List<String> head, Stream<List<String>> rows) {
    String rule = "|" + String.join("", Collections.nCopies(head.size(), "---|")) + "\n";
    return line(head) + rule + rows.map(LifeCyclePageTest::line).collect(joining());
  }

  private static String line(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String code(String text) {
    return "`" + text + "`";
  }
}
