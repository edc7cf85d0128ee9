package io.querator.cli.job;

import io.querator.cli.shell.CommandFailure;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import io.querator.client.QueratorException;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

/// Sends any number of ids in calls of the size that a node accepts.
final class IdBatches {
  private static final Pattern ID = Pattern.compile("[0-9A-Za-z]{" + Limits.ITEM_ID_LENGTH + "}");

  private IdBatches() {}

  /// Validates all ids before the first call, so that a mistake in the last one changes nothing.
  static void send(List<String> ids, Consumer<List<String>> call) {
    for (String id : ids) {
      if (!ID.matcher(id).matches() || id.compareTo(Limits.ITEM_ID_MAX) > 0) {
        throw new UsageException(
            "'%s' is not an id, which has %s letters and digits; for an alias, use --alias"
                .formatted(id, Limits.ITEM_ID_LENGTH));
      }
    }
    int sent = 0;
    for (List<String> batch : of(ids)) {
      try {
        call.accept(batch);
      } catch (QueratorException e) {
        throw sent == 0
            ? e
            : CommandFailure.of(e).after("the first " + sent + " ids were processed");
      }
      sent += batch.size();
    }
  }

  static List<List<String>> of(List<String> ids) {
    return ids.stream().gather(Gatherers.windowFixed(Limits.SELECTED_ITEMS_MAX)).toList();
  }
}
