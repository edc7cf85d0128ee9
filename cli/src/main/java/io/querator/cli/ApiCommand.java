package io.querator.cli;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Input;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.PathArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.Call;
import io.querator.client.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `querator api`.
@Command(
    name = "api",
    description = {
      "send any API call, using the context's URL and key",
      "%nThe request is sent once, unchanged. Without arguments, the command lists all " + "calls."
    },
    footer = {
      "%nExamples:",
      "  querator api queue.stats '{\"queue_name\": \"emails\"}'",
      "  querator api /v1/backlog/emails"
    })
final class ApiCommand extends NodeCommand {
  private static final String PREFIX = "/v1/";

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "CALL",
      description = "a call such as queue.stats, or a path to GET such as /metrics")
  private @Nullable String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "JSON",
      description = "the request body; @FILE reads a file and - reads stdin; default: {}")
  private @Nullable String body;

  ApiCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (name == null) {
      listCalls();
      return ExitStatus.OK;
    }
    if (!name.matches("[\\w./%?=&~:@+,-]+") || name.matches(".*%(?!\\p{XDigit}{2}).*")) {
      throw new UsageException("'" + name + "' is neither a call nor a percent-encoded path");
    }
    String path = name.startsWith("/") ? name : PREFIX + name;
    boolean isPage = body == null && name.startsWith("/") && Call.at(path).isEmpty();
    String answer = connection().send(path, isPage ? null : request());
    Optional<JsonNode> json = Json.document(answer);
    if (json.isPresent() || output().isJson()) {
      output().json(json.orElseGet(() -> Json.object().put("text", answer)));
    } else {
      answer.lines().forEach(output()::line);
    }
    return ExitStatus.OK;
  }

  private String request() throws IOException {
    if (body == null || !(body.equals("-") || body.startsWith("@"))) {
      return requireNonNullElse(body, "{}");
    }
    return new Input(shell, PathArgument.parse("JSON", body.replaceFirst("^@", "")))
        .text(Limits.IMPORT_BODY.bytes());
  }

  private void listCalls() {
    List<JsonNode> calls = new ArrayList<>();
    for (Call<?, ?> call : Call.all()) {
      String fields =
          call.request().getDescriptorForType().getFields().stream()
              .map(FieldDescriptor::getJsonName)
              .collect(Collectors.joining(" "));
      calls.add(
          Json.object().put("call", call.path().substring(PREFIX.length())).put("fields", fields));
    }
    List<Column<JsonNode>> columns =
        List.of(
            Column.fixed("CALL", call -> call.path("call").asText()),
            Column.text("FIELDS", call -> call.path("fields").asText()));
    new Listing<>(output(), columns, call -> call).add(calls).end();
  }
}
