package io.querator.cli.item;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.input.JsonLines;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Input;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator import`.
@Command(
    name = "import",
    description = {
      "produce the items in a JSON file, such as the output of export",
      "%nThe whole file is validated first. Items keep their payload, kind, reference, "
          + "encoding, headers, priority, tenant, group and scheduled time. They get new ids,"
          + " and their attempts start at 0."
    },
    footer = {
      "%nExample:",
      "  querator export emails --context old | querator import emails --context new"
    })
public final class ImportCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "one JSON object per line, or a JSON array; default: stdin")
  private Path file = Input.STDIN;

  @Option(names = "--dry-run", description = "only validate the file")
  private boolean dryRun;

  @Mixin private final IntakeOptions intake = new IntakeOptions();

  public ImportCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException {
    if (file.equals(Input.STDIN) && shell.terminal()) {
      throw new UsageException("name a file, or pipe the items in");
    }
    Input input = new Input(shell, file);
    Batches.Source items = taker -> ItemJson.read(text(input), input.name(), taker);
    if (dryRun) {
      AtomicLong count = new AtomicLong();
      items.giveTo(_ -> count.incrementAndGet());
      output()
          .done(
              "would produce " + Words.count(count.get(), "item") + " into " + queue,
              Json.object()
                  .put("queue_name", queue)
                  .put("items", count.get())
                  .put("dry_run", true));
    } else {
      Batches batches = new Batches(client(), intake.request(queue), _ -> {});
      batches.readThenProduce(items);
      batches.report(output());
    }
    return ExitStatus.OK;
  }

  private Reader text(Input input) throws IOException {
    Reader text = input.reader(requireNonNullElse(intake.charset, UTF_8));
    return JsonLines.hasExtension(input.name())
        ? new JsonLines(text, input.name(), "; if values span lines, give it the extension .json")
        : text;
  }
}
