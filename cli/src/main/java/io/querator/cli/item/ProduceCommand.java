package io.querator.cli.item;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.input.InputOptions;
import io.querator.cli.input.InputRecord;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Input;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.work.Results;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator produce`.
@Command(
    name = "produce",
    description = {
      "add an item to a queue for each argument, input line, CSV row or JSON element",
      "%nBlank lines are skipped. Lines from stdin are sent as they arrive. A --file, CSV and JSON"
          + " are validated completely before anything is sent. The payload of a CSV row is a JSON"
          + " object with the names from the header."
    },
    footer = {
      "%nExamples:",
      "  querator produce emails ann@example.com --kind welcome",
      "  find . -name '*.png' | querator produce thumbnails",
      "  querator produce orders --file orders.csv --column tenant=Customer --dry-run"
    })
public final class ProduceCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1..*",
      paramLabel = "TEXT",
      description = "the payload of an item; with no argument or with -, the command reads stdin")
  private List<String> texts = new ArrayList<>();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "read this file instead of stdin")
  private @Nullable Path file;

  @Option(names = "--whole", description = "send the whole input as one item, byte for byte")
  private boolean whole;

  @Mixin private final InputOptions format = new InputOptions();
  @Mixin private final ColumnOptions columns = new ColumnOptions();
  @Mixin private final ItemOptions fields = new ItemOptions();

  @Option(
      names = "--delay",
      paramLabel = "TIME",
      description = "how long to wait before the items can be leased")
  private @Nullable Duration delay;

  @Mixin private final ItemFlowOptions flow = new ItemFlowOptions();

  @Option(names = "--ids", description = "print the id of each item")
  private boolean ids;

  @Option(
      names = "--wait",
      description =
          "wait until the items have ended, and print their results; the queue needs --keep")
  private boolean await;

  @Option(names = "--dry-run", description = "print the items instead of sending them")
  private boolean dryRun;

  @Mixin private final IntakeOptions intake = new IntakeOptions();

  public ProduceCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException {
    boolean reads = texts.isEmpty() || texts.equals(List.of("-"));
    if (!reads && (file != null || whole)) {
      throw new UsageException("--file and --whole do not go with items as arguments");
    }
    if ((!reads || whole) && (format.isAnyGiven() || !columns.names().isEmpty())) {
      throw new UsageException(
          "--format, --separator, --header-line and --column cannot be combined with --whole or"
              + " with items as arguments");
    }
    if (await && ids) {
      throw new UsageException("give --wait or --ids, not both");
    }
    Batches.checked(columns.withPlaceholders(item()).build());
    if (reads) {
      produce(new Input(shell, requireNonNullElse(file, Input.STDIN)));
    } else {
      send((taker, _) -> texts.forEach(text -> taker.accept(item(copyFromUtf8(text)))), false);
    }
    return ExitStatus.OK;
  }

  /// Gives items one after the other, and runs `idle` before it waits for more input.
  @FunctionalInterface
  private interface Items {
    void giveTo(Consumer<QueueProduceItem> taker, Runnable idle) throws IOException;
  }

  private void produce(Input input) throws IOException {
    if (file == null && shell.terminal()) {
      output().note("reading what you type; Ctrl-D ends it");
    }
    if (whole) {
      try (InputStream bytes = input.bytes()) {
        ByteString payload = ByteString.copyFrom(bytes.readNBytes(Batches.ITEM_BYTES_MAX + 1));
        send((taker, _) -> taker.accept(Batches.checked(item(payload))), false);
      }
      return;
    }
    InputOptions.Request request =
        new InputOptions.Request(intake.charset, columns.names(), Batches.ITEM_BYTES_MAX);
    try (InputOptions.Opened opened = format.open(input, request, output()::note)) {
      Items items =
          (taker, idle) -> opened.records().read(record -> taker.accept(item(record, input)), idle);
      // With an idempotency key, a repeated command must be cut into the same calls.
      send(items, !opened.records().isStream() || file != null || !intake.key.isEmpty());
    }
  }

  /// @param validateFirst whether to read all items before the first one is sent
  private void send(Items items, boolean validateFirst) throws IOException {
    Batches.Source all = taker -> items.giveTo(taker, () -> {});
    if (dryRun) {
      ItemPreview.print(all, queue, output());
      return;
    }
    Listing<String> listing =
        new Listing<>(
            output(), List.of(Column.fixed("ID", id -> id)), id -> Json.object().put("id", id));
    List<String> awaited = new ArrayList<>();
    Batches batches =
        new Batches(
            client(),
            intake.request(queue),
            reply -> {
              listing.add(ids ? reply.getIdsList() : List.of());
              awaited.addAll(await ? reply.getIdsList() : List.of());
            });
    if (validateFirst) {
      batches.readThenProduce(all);
    } else {
      batches.stream(taker -> items.giveTo(taker, batches::flush));
    }
    if (ids) {
      listing.end();
    } else if (!await) {
      batches.report(output());
    }
    awaited.forEach(id -> WaitCommand.printResult(new Results(client(), queue), id, output()));
  }

  private QueueProduceItem item(InputRecord record, Input input) {
    try {
      return Batches.checked(columns.applyTo(item(), record).build());
    } catch (UsageException e) {
      throw new UsageException(input.name() + ", line " + record.line() + ": " + e.getMessage());
    }
  }

  private QueueProduceItem item(ByteString payload) {
    return item().setBytes(payload).build();
  }

  /// An item with the values of the options, and no payload.
  private QueueProduceItem.Builder item() {
    QueueProduceItem.Builder item = fields.item(ByteString.EMPTY);
    flow.applyTo(item);
    return item.setDelay(delay == null ? "" : GoDuration.format(delay));
  }
}
