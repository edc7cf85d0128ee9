package io.querator.api.push;

import io.querator.api.CallAccess;
import io.querator.api.plan.Changes;
import io.querator.api.plan.Draft;
import io.querator.api.plan.Planner;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.Push;
import io.querator.client.push.WebhookSecret;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueRecord;
import java.util.List;

/// Plans a call of `push.put`. Its differences never show a secret, a path, a query or the value of
/// a header.
///
/// A request can have `...` in place of those values, so that printed definitions can be compared
/// with the stored ones. Such a request must not change anything, because it could otherwise send
/// stored credentials to another URL.
record PushPlanner(PushChecks checks) implements Planner<Push> {

  @Override
  public PlannedChange plan(Push request, Draft draft, CallAccess access) {
    QueueRecord queue = draft.existing(request.getQueueName(), access);
    PushHandlers.OF_CONSUMERS.forEach(
        needed -> access.check(needed, queue.namespace(), queue.name()));
    PushTarget old = queue.definition().push();
    Push complete = old == null ? request : withStoredValues(request, old);
    PushTarget wanted =
        checks.target(complete, queue.definition(), WebhookSecret.generate().text());
    if (wanted.equals(old)) {
      return Changes.UNCHANGED;
    }
    // This refuses a hidden path or query.
    var _ = checks.target(request, wanted.secrets());
    if (request.getHeadersMap().containsValue(Changes.HIDDEN)) {
      throw Changes.hiddenHeaders();
    }
    draft.put(queue.name(), queue.namespace(), PushDefinitions.start(queue.definition(), wanted));
    return old == null ? Changes.CREATED : updated(old, wanted);
  }

  private static Push withStoredValues(Push request, PushTarget stored) {
    Push.Builder complete = request.toBuilder();
    String shown = PushDefinitions.message("", stored).getUrl();
    if (List.of(shown, PushDefinitions.withoutPath(shown)).contains(request.getUrl())) {
      complete.setUrl(stored.url());
    }
    for (int i = 0; i < Math.min(request.getPrefixesCount(), stored.prefixes().size()); i++) {
      String prefix = stored.prefixes().get(i);
      if (request.getPrefixes(i).equals(PushDefinitions.withoutPath(prefix))) {
        complete.setPrefixes(i, prefix);
      }
    }
    stored
        .headers()
        .forEach((name, value) -> {
          if (request.getHeadersOrDefault(name, "").equals(Changes.HIDDEN)) {
            complete.putHeaders(name, value);
          }
        });
    return complete.build();
  }

  private static PlannedChange updated(PushTarget old, PushTarget wanted) {
    Push before = PushDefinitions.withoutPaths(PushDefinitions.message("", old));
    Push after = PushDefinitions.withoutPaths(PushDefinitions.message("", wanted));
    PlannedChange.Builder change = Changes.updated(before, after).toBuilder();
    if (!old.url().equals(wanted.url()) && before.getUrl().equals(after.getUrl())) {
      change.addDifferences("url: changed");
    }
    if (!old.prefixes().equals(wanted.prefixes())
        && before.getPrefixesList().equals(after.getPrefixesList())) {
      change.addDifferences("prefixes: changed");
    }
    if (!old.headers().equals(wanted.headers())) {
      change.addDifferences("headers: changed");
    }
    if (!old.secrets().equals(wanted.secrets())) {
      change.addDifferences("secrets: changed");
    }
    return change.build();
  }
}
