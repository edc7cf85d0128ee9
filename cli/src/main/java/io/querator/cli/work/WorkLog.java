package io.querator.cli.work;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Words;
import io.querator.client.work.Ending;
import io.querator.client.work.Item;
import io.querator.client.work.Summary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Reports the outcomes of items: failures as notes, or every item as JSON. Its methods are
/// synchronized so that the lines of the worker's threads do not interleave.
final class WorkLog {
  private static final int FAILING_MAX = 100_000;

  private final Output output;
  private final boolean verbose;
  private final Listing<JsonNode> records;

  /// What jobs have printed, by the ids of items that are not settled yet.
  private final Map<String, String> printed = new HashMap<>();

  /// Origins of the items whose last attempt here has failed.
  private final Set<String> failing = new HashSet<>();

  private boolean tooManyFailing;

  /// The worker releases a cancelled job, and counts it among the released items.
  private long cancelledReleases;

  WorkLog(Output output, boolean verbose) {
    this.output = output;
    this.verbose = verbose;
    records = new Listing<>(output, List.of(), record -> record);
  }

  synchronized void printed(Item<?> item, String text) {
    if (output.isJson() && item.cancellation().isEmpty()) {
      printed.put(item.id(), text);
    }
  }

  synchronized void settled(Item<?> item, Ending ending) {
    boolean completed = ending.kind() == Ending.Kind.COMPLETED;
    boolean cancelled = item.cancelMessage().isPresent();
    if (completed || cancelled) {
      failing.remove(item.origin());
    } else if (failing.size() < FAILING_MAX) {
      failing.add(item.origin());
    } else {
      tooManyFailing = true;
    }
    if (cancelled && ending.kind() == Ending.Kind.RELEASED) {
      cancelledReleases++;
    }
    String error = item.cancelMessage().orElse(ending.error());
    String result = cancelled ? "cancelled" : ending.kind().name().toLowerCase(Locale.ROOT);
    if (output.isJson()) {
      records.add(
          List.of(
              Json.object()
                  .put("id", item.id())
                  .put("origin", item.origin())
                  .put("attempts", item.attempts())
                  .put("result", result)
                  .put("error", error)
                  .put("output", requireNonNullElse(printed.remove(item.id()), ""))));
    } else if (verbose || cancelled || (!completed && ending.kind() != Ending.Kind.RELEASED)) {
      output.note(
          item.origin()
              + " "
              + result
              + " at attempt "
              + item.attempts()
              + error.lines().findFirst().map(line -> ": " + line).orElse(""));
    }
  }

  synchronized boolean allCompleted() {
    return failing.isEmpty() && !tooManyFailing;
  }

  synchronized void end(Summary summary) {
    records.end();
    output.note(
        summary.completed()
            + " completed, "
            + summary.retried()
            + " retried, "
            + summary.rejected()
            + " rejected, "
            + (summary.released() - cancelledReleases)
            + " released"
            + (cancelledReleases == 0 ? "" : ", " + cancelledReleases + " cancelled")
            + (summary.lost() == 0 ? "" : ", " + Words.count(summary.lost(), "lease") + " lost"));
  }
}
