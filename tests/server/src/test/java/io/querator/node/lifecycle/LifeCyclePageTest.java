package io.querator.node.lifecycle;

import static io.querator.node.lifecycle.Cell.TABLE;
import static io.querator.node.reference.GeneratedBlocks.code;
import static io.querator.node.reference.GeneratedBlocks.table;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.node.reference.GeneratedBlocks;
import io.querator.storage.job.JobPhase;
import io.querator.storage.job.JobRules;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the reference page of the life cycle matches `tests/life-cycle.json`.
class LifeCyclePageTest {
  private static final Path PAGE = Path.of("../../docs/reference/life-cycle.md");

  @Test
  void thePageIsUpToDate() throws IOException {
    String expected = GeneratedBlocks.assertUpToDate(PAGE, LifeCyclePageTest::generate);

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

  /// Jobs with the same outcomes share a row. A variant such as `dead, with steps` is left out if
  /// it has the outcomes of its plain phase.
  private static String outcomes(List<String> operations) {
    Map<List<String>, String> jobsByCells = new LinkedHashMap<>();
    for (String row : Cell.names(TABLE.path("rows"))) {
      String phase = row.split(",", 2)[0];
      List<String> cells = cells(operations, row);
      if (row.equals(phase) || !cells.equals(cells(operations, phase))) {
        jobsByCells.merge(
            cells, row.replaceFirst("^(\\w+),?", "`$1`"), (jobs, job) -> jobs + ", " + job);
      }
    }
    return table(
        Stream.concat(Stream.of("Job"), operations.stream().map(LifeCyclePageTest::title)).toList(),
        jobsByCells.entrySet().stream()
            .map(row -> Stream.concat(Stream.of(row.getValue()), row.getKey().stream()).toList()));
  }

  private static List<String> cells(List<String> operations, String row) {
    return operations.stream()
        .map(operation -> cell(operation, row, text -> text.replaceFirst("→ (\\w+)", "→ `$1`")))
        .toList();
  }

  private static String cell(String operation, String row, Function<String, String> style) {
    String alone = style.apply(new Cell(operation, row, false).expected());
    String grouped = style.apply(new Cell(operation, row, true).expected());
    return alone.equals(grouped) ? alone : alone + "; in a group: " + grouped;
  }

  private static String title(String operation) {
    return TABLE.path("operations").required(operation).path("title").asText();
  }
}
