package io.querator.cli.item;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import io.querator.client.message.FoundItem;
import io.querator.client.message.QueueItem;
import io.querator.client.message.StorageItemsRunRequest;
import io.querator.client.message.StorageItemsRunResponse;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator retry`.
@Command(
    name = "retry",
    description = {
      "run retrying, delayed or sleeping items now",
      "%nThe items stop waiting and join the back of the queue. A retrying item that has a"
          + " group stays first in that group. All items keep their attempts. Use redrive for"
          + " dead-lettered items. A job that waits for its parts or for a signal is left alone."
    },
    footer = {
      "%nExamples:",
      "  querator retry emails 38j2WTwJsQKcKBGiDlBIgMHJnMb",
      "  querator retry emails --error timeout"
    })
public final class RetryCommand extends NodeCommand {
  private static final int BATCH = Limits.SELECTED_ITEMS_MAX;

  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1..*",
      paramLabel = "ID",
      description = "the current or first ids of retrying or delayed items")
  private List<String> ids = new ArrayList<>();

  @Mixin private final AliasOption alias = new AliasOption();

  @Option(names = "--all", description = "all retrying items")
  private boolean all;

  @Mixin private final ErrorFilter errors = new ErrorFilter();

  /// The ids to run, by partition.
  private final Map<Integer, Set<String>> selected = new TreeMap<>();

  /// The selected items that were not run, and those of them that wait for their parts.
  private int skipped;

  private int joins;

  public RetryCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    boolean filtered = errors.text().isPresent();
    boolean named = !ids.isEmpty() || alias.isGiven();
    if (named == (all || filtered)) {
      throw new UsageException("give either the ids of items, or --all, --error or --cause");
    }
    Set<String> namedJoins = new HashSet<>();
    Set<String> awaitingSignals = new HashSet<>();
    if (!named) {
      selectRetrying();
    } else {
      ItemLookup lookup = new ItemLookup(client(), queue);
      for (QueueItem found : lookup.require(alias.resolveAll(ids, lookup))) {
        if (found.getState().equals("split")) {
          namedJoins.add(found.getItem().getId());
        } else if (found.getItem().getStatus().equals("waiting_for_signal")) {
          // The job would continue as if its wait had timed out.
          awaitingSignals.add(found.getItem().getId());
        } else {
          select(found.getPartition(), found.getItem().getId());
        }
      }
    }
    if (filtered && selected.isEmpty()) {
      throw new CommandFailure(
          ExitStatus.FAILED,
          "no retrying item of " + queue + " has such an error; querator explain lists the causes");
    }
    run();
    int ran = selected.values().stream().mapToInt(Set::size).sum() - skipped;
    int ready = skipped - joins;
    skipped += namedJoins.size() + awaitingSignals.size();
    joins += namedJoins.size();
    output()
        .report(
            "returned " + Words.count(ran, "item") + " to " + queue,
            Json.object().put("queue_name", queue).put("returned", ran).put("skipped", skipped));
    if (ready > 0) {
      output()
          .note("skipped " + Words.count(ready, "item") + " that had no back-off or delay left");
    }
    if (joins > 0) {
      output()
          .note(
              "skipped "
                  + Words.count(joins, "job")
                  + " waiting for parts; querator parts lists the open ones");
    }
    if (!awaitingSignals.isEmpty()) {
      output()
          .note(
              "skipped "
                  + Words.count(awaitingSignals.size(), "job")
                  + " waiting for a signal; querator signal sends one");
    }
    return skipped > 0 && named ? ExitStatus.PARTLY : ExitStatus.OK;
  }

  /// All items are selected before any is run. Otherwise items that fail again would be found
  /// again, and the command might never end.
  private void selectRetrying() {
    StorageItemsSearchRequest.Builder search =
        StorageItemsSearchRequest.newBuilder()
            .setQueueName(queue)
            .setState("retrying")
            .setLimit(BATCH);
    errors.addTo(search);
    do {
      StorageItemsSearchResponse page = client().searchItems(search.build());
      for (FoundItem found : page.getItemsList()) {
        select(found.getPartition(), found.getItem().getId());
      }
      search.setFrom(page.getNext());
    } while (!search.getFrom().isEmpty());
  }

  private void select(int partition, String id) {
    selected.computeIfAbsent(partition, _ -> new LinkedHashSet<>()).add(id);
  }

  private void run() {
    for (Map.Entry<Integer, Set<String>> partition : selected.entrySet()) {
      List<String> some = List.copyOf(partition.getValue());
      for (int from = 0; from < some.size(); from += BATCH) {
        StorageItemsRunRequest request =
            StorageItemsRunRequest.newBuilder()
                .setQueueName(queue)
                .setPartition(partition.getKey())
                .addAllIds(some.subList(from, Math.min(some.size(), from + BATCH)))
                // Previous release: its nodes take an absent field for false.
                .setProtectJoins(true)
                .build();
        StorageItemsRunResponse answer = client().runItems(request);
        skipped += answer.getSkippedCount();
        joins += answer.getWaitingForPartsCount();
      }
    }
  }
}
