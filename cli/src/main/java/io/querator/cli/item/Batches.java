package io.querator.cli.item;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import io.querator.client.Outcome;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import io.querator.client.Text;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.QueueProduceRequest;
import io.querator.client.message.Reply;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Produces items in order, in batches that stay within a node's limits.
final class Batches {
  static final String PRIORITIES = "priority must be a number from 1 (first) to 5";

  /// Leaves room for the rest of a request.
  static final int ITEM_BYTES_MAX = Limits.PRODUCE_BODY.bytes() - 1024;

  private static final int BATCH_BYTES = 1_000_000;
  private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9-]{1,64}");

  /// Supplies items one at a time.
  @FunctionalInterface
  interface Source {
    void giveTo(Consumer<QueueProduceItem> taker) throws IOException;
  }

  private final QueratorClient client;
  private final QueueProduceRequest.Builder batch;
  private final String key;
  private final Consumer<Reply> answered;
  private int bytes;
  private long produced;
  private long repeated;
  private long duplicates;

  /// @param request names the queue, and the idempotency key of all items together, if any
  Batches(QueratorClient client, QueueProduceRequest request, Consumer<Reply> answered) {
    this.client = client;
    this.answered = answered;
    batch = request.toBuilder();
    key = request.getIdempotencyKey();
  }

  /// Validates an item as a node would, while its line in the input is still known.
  ///
  /// @throws UsageException if a node would reject the item
  static QueueProduceItem checked(QueueProduceItem item) {
    if (item.getSerializedSize() > ITEM_BYTES_MAX) {
      throw new UsageException(
          "an item must be smaller than "
              + Limits.PRODUCE_BODY.text()
              + "; store large files elsewhere and send their address");
    }
    if (item.hasPriority()
        && (item.getPriority() < Limits.PRIORITY_FIRST
            || item.getPriority() > Limits.PRIORITY_LAST)) {
      throw new UsageException(PRIORITIES);
    }
    ItemFlowOptions.check(item);
    if (!item.getAlias().isEmpty()) {
      AliasOption.checked(item.getAlias());
    }
    StringBuilder headers = new StringBuilder();
    item.getHeadersMap()
        .forEach((name, value) -> {
          if (!HEADER_NAME.matcher(name).matches()) {
            throw new UsageException(
                "the name of a header has 1 to 64 of a-z, 0-9 and '-', not '" + name + "'");
          }
          headers.append(name).append(value);
        });
    if (Text.utf8Bytes(headers.toString()) > Limits.ITEM_HEADERS_BYTES_MAX) {
      throw new UsageException(
          "headers may have " + Limits.ITEM_HEADERS_BYTES_MAX + " bytes in all");
    }
    if (Text.containsNul(item.getKind() + item.getReference() + item.getEncoding() + headers)) {
      throw new UsageException("only the payload may contain the character NUL");
    }
    return item;
  }

  /// Produces items while they are being read.
  ///
  /// @throws CommandFailure with the number of items that were produced before the failure
  void stream(Source source) {
    try {
      source.giveTo(this::add);
      flush();
    } catch (IOException | UsageException | QueratorException e) {
      CommandFailure failure = CommandFailure.of(e);
      if (e instanceof QueratorException call && call.outcome() == Outcome.UNKNOWN && sent() > 0) {
        throw failure.after(
            "produced the first "
                + Words.count(sent(), "item")
                + ", and perhaps some of the next "
                + batch.getItemsCount());
      }
      throw sent() == 0
          ? failure
          : failure.after("produced only the first " + Words.count(sent(), "item"));
    }
  }

  /// Reads all items into a temporary file first, so that a mistake in the last line changes
  /// nothing.
  void readThenProduce(Source source) throws IOException {
    try (FileChannel spool =
        FileChannel.open(
            Files.createTempFile("querator-items", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      OutputStream written = new BufferedOutputStream(Channels.newOutputStream(spool));
      source.giveTo(item -> {
        try {
          item.writeDelimitedTo(written);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
      written.flush();
      InputStream read = new BufferedInputStream(Channels.newInputStream(spool.position(0)));
      stream(taker -> {
        QueueProduceItem item;
        while ((item = QueueProduceItem.parseDelimitedFrom(read)) != null) {
          taker.accept(item);
        }
      });
    }
  }

  private void add(QueueProduceItem item) {
    if (batch.getItemsCount() == Limits.PRODUCE_ITEMS_MAX
        || bytes + item.getSerializedSize() > BATCH_BYTES) {
      flush();
    }
    batch.addItems(item);
    bytes += item.getSerializedSize();
  }

  /// Sends the pending batch.
  void flush() {
    if (batch.getItemsCount() == 0) {
      return;
    }
    if (!key.isEmpty() && sent() > 0) {
      batch.setIdempotencyKey(key + "#" + sent());
    }
    Reply reply = client.produceWithIds(batch.build());
    // Unless the user gave a key, a repeat is only the client's retry after a lost response.
    if (reply.getRepeated() && !key.isEmpty()) {
      repeated += batch.getItemsCount();
    } else {
      produced += batch.getItemsCount() - reply.getDuplicatesCount();
      duplicates += reply.getDuplicatesCount();
    }
    batch.clearItems();
    bytes = 0;
    answered.accept(reply);
  }

  private long sent() {
    return produced + repeated + duplicates;
  }

  void report(Output output) {
    output.done(
        "produced "
            + Words.count(produced, "item")
            + " into "
            + batch.getQueueName()
            + (duplicates == 0 ? "" : "; left out " + Words.count(duplicates, "duplicate"))
            + (repeated == 0 ? "" : "; " + repeated + " had been produced under this key before"),
        Json.object()
            .put("queue_name", batch.getQueueName())
            .put("produced", produced)
            .put("repeated", repeated)
            .put("duplicates", duplicates));
  }
}
