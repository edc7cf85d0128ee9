package io.querator.client.generate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Checks that the files which are generated from the API's definition are up to date. With
/// `-Dquerator.update=true`, which `bin/generate-api` passes, it regenerates them first.
class GeneratedFilesTest {
  private static final Path TEMPLATE = Path.of("src/main/openapi/template.yaml");

  private final ProtoComments comments = new ProtoComments(Path.of("src/main/proto"));

  GeneratedFilesTest() throws IOException {}

  @Test
  void openApiIsUpToDate() throws IOException {
    assertUpToDate(
        Path.of("src/main/resources/io/querator/client/openapi.yaml"),
        OpenApiFile.generate(Files.readString(TEMPLATE), comments));
  }

  @Test
  void typeScriptTypesAreUpToDate() throws IOException {
    assertUpToDate(
        Path.of("../sdk/typescript/src/base/messages.ts"), TypeScriptFile.generate(comments));
  }

  @Test
  void namesACallThatTheTemplateLacks() throws IOException {
    String template = Files.readString(TEMPLATE).replace("/v1/queue.lease:", "/v1/queue.peek:");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> OpenApiFile.generate(template, comments))
        .withMessage("template.yaml, call /v1/queue.lease: '/v1/queue.lease' is missing");
  }

  @Test
  void rejectsAMisspelledKeyInTheTemplate() throws IOException {
    String template = Files.readString(TEMPLATE).replace("    headers: [", "    header: [");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> OpenApiFile.generate(template, comments))
        .withMessage("template.yaml, call /v1/queue.produce: unexpected keys [header]");
  }

  @Test
  void rejectsAnUnknownTagInAComment() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ProtoComments.parse("The id.\n@required"))
        .withMessageContaining("but found '@required'");
  }

  private static void assertUpToDate(Path file, String expected) throws IOException {
    if (Boolean.getBoolean("querator.update")
        && !(Files.exists(file) && Files.readString(file).equals(expected))) {
      Files.writeString(file, expected);
    }
    assertThat(file).as("%s is out of date; run bin/generate-api", file).hasContent(expected);
  }
}
