package io.querator.node.reference;

import static io.querator.node.reference.GeneratedBlocks.code;
import static io.querator.node.reference.GeneratedBlocks.table;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.client.Call;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// Checks the reference's tables of calls and fields against `openapi.yaml`, which is generated
/// from `querator.proto`, [Call] and `template.yaml`.
///
/// The block `calls` lists all calls. A block such as `Push` lists the fields of that message,
/// `Push: url timeout` lists only those two, and `Push: -secret` lists all others.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApiPagesTest {
  /// The copy on the class path is stale if this build has just regenerated the file.
  private static final Path OPEN_API =
      Path.of("../protocol/src/main/resources/io/querator/client/openapi.yaml");

  private final JsonNode api;

  ApiPagesTest() throws IOException {
    Load yaml = new Load(LoadSettings.builder().build());
    api = new ObjectMapper().valueToTree(yaml.loadFromString(Files.readString(OPEN_API)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"api.md", "checkpoints.md", "ids.md", "push.md"})
  void thePageIsUpToDate(String page) throws IOException {
    GeneratedBlocks.assertUpToDate(
        Path.of("../docs/reference", page),
        block -> block.equals("calls") ? calls() : fields(block));
  }

  private String calls() {
    return table(
        List.of("Call", "Purpose"), api.required("tags").valueStream().flatMap(this::callRows));
  }

  /// The calls for access control share a row, because their names explain them.
  private Stream<List<String>> callRows(JsonNode tag) {
    Stream<Call<?, ?>> calls =
        Call.all().stream()
            .filter(call -> operation(call).requiredAt("/tags/0").equals(tag.get("name")));
    if (tag.required("name").asText().equals("access")) {
      String names = calls.map(ApiPagesTest::name).collect(joining(", "));
      return Stream.of(List.of(names, tag.required("description").asText()));
    }
    return calls.map(call -> List.of(name(call), operation(call).required("summary").asText()));
  }

  private JsonNode operation(Call<?, ?> call) {
    return api.required("paths").required(call.path()).required("post");
  }

  private static String name(Call<?, ?> call) {
    return code(call.path().substring("/v1/".length()));
  }

  /// Fields with the same description share a row.
  private String fields(String block) {
    List<String> words = List.of(block.split(":? "));
    String message = words.getFirst();
    JsonNode fields = api.requiredAt("/components/schemas/" + message + "/properties");
    Map<String, String> namesByDescription = new LinkedHashMap<>();
    for (String name : select(fields, words.subList(1, words.size()))) {
      String description = fields.required(name).path("description").asText();
      assertThat(description)
          .as("the comment of %s.%s in querator.proto", message, name)
          .isNotEmpty();
      namesByDescription.merge(description, code(name), (names, next) -> names + ", " + next);
    }
    return table(
        List.of("Field", "Meaning"),
        namesByDescription.entrySet().stream().map(row -> List.of(row.getValue(), row.getKey())));
  }

  private static List<String> select(JsonNode fields, List<String> selection) {
    if (!selection.stream().allMatch(word -> word.startsWith("-"))) {
      return selection;
    }
    return fields
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(name -> !selection.contains("-" + name))
        .toList();
  }
}
