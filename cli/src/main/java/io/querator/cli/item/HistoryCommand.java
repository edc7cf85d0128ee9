package io.querator.cli.item;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.message.FoundItem;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator history`.
@Command(
    name = "history",
    description = "list the completed, dead and cancelled items that a queue keeps",
    footer = {
      "%nExamples:",
      "  querator history invoices --reference order-17 --since 7d",
      "  querator history invoices --tenant acme --state dead --since 7d --until 24h"
    })
public final class HistoryCommand extends NodeCommand {
  private static final List<Column<StorageItem>> COLUMNS =
      List.of(
          Column.fixed("ID", StorageItem::getOrigin),
          Column.fixed("STATE", HistoryCommand::state),
          Column.number("ATTEMPTS", StorageItem::getAttempts),
          Column.number("ENDED", item -> Words.time(item.getEndedAt())),
          Column.text("KIND", StorageItem::getKind),
          Column.text("REFERENCE", StorageItem::getReference),
          Column.text("ERROR", item -> Words.firstLine(item.getError())));

  enum State {
    COMPLETED,
    DEAD,
    CANCELLED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description = "completed, dead or cancelled; default: all")
  private @Nullable State state;

  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "only items of this tenant, newest first")
  private @Nullable String tenant;

  @Option(names = "--alias", paramLabel = "NAME", description = "only items with this alias")
  private @Nullable String alias;

  @Option(
      names = "--kind",
      paramLabel = "TEXT",
      description = "only items of this kind; * matches any text")
  private String kind = "";

  @Option(
      names = "--reference",
      paramLabel = "TEXT",
      description = "only items with this reference; * matches any text")
  private String reference = "";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "only items that ended at most this long ago")
  private @Nullable Duration since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "only items that ended at least this long ago")
  private @Nullable Duration until;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "the maximum number of items; 0 lists all; default: 100")
  private int limit = 100;

  public HistoryCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    long most =
        NumberArgument.within("--limit", limit, 0, Integer.MAX_VALUE) == 0 ? Long.MAX_VALUE : limit;
    Listing<StorageItem> listing =
        new Listing<>(
            output(), COLUMNS, item -> Json.of(item).put("state", state(item).toString()));
    StorageItemsSearchRequest.Builder search =
        StorageItemsSearchRequest.newBuilder()
            .setQueueName(queue)
            .setState("kept")
            .setOutcome(Objects.toString(state, ""))
            .setKind(kind)
            .setReference(reference)
            .setNewerThan(since == null ? "" : GoDuration.format(since))
            .setOlderThan(until == null ? "" : GoDuration.format(until));
    if (tenant != null) {
      if (tenant.isEmpty()) {
        throw new UsageException("--tenant is empty; give the name of a tenant");
      }
      search.setTenant(tenant).setSort("newest").setPaged(true);
    }
    boolean more;
    do {
      StorageItemsSearchResponse page = client().searchItems(search.build());
      long room = most - listing.rows();
      List<StorageItem> items =
          page.getItemsList().stream().map(FoundItem::getItem).filter(this::matches).toList();
      listing.add(items.stream().limit(room).toList());
      search.setFrom(page.getNext());
      more = !page.getNext().isEmpty() || items.size() > room;
    } while (more && listing.rows() < most);
    listing.end("there are no such items");
    if (more) {
      output().note("there may be more than these " + limit + "; --limit 0 lists all");
    }
    return ExitStatus.OK;
  }

  private boolean matches(StorageItem item) {
    return alias == null || alias.equals(item.getAlias());
  }

  private static State state(StorageItem item) {
    return switch (item.getDeadReason()) {
      case "" -> State.COMPLETED;
      case "cancelled" -> State.CANCELLED;
      default -> State.DEAD;
    };
  }
}
