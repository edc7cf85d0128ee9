package io.querator.api.outbox;

import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.AliasFields;
import io.querator.service.ServedQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// Lets the calls that name a job by its alias wait for the outboxes. They do so before they report
/// an unknown alias, or with `after_outbox`, before their first lookup.
public record AfterOutbox(LocalOutboxes outboxes) {
  /// Blocks. The caller must have checked the client's permission for the queue.
  ///
  /// @param timeout counts from the start of the call
  public void await(ServedQueue queue, String alias, RequestContext context, Duration timeout) {
    if (AliasFields.of(alias).isEmpty()) {
      throw Refusals.invalid(
          "after_outbox is invalid; it needs 'alias', because an outbox row has no id yet");
    }
    outboxes.awaitRows(queue.record().namespace(), queue.name(), context.time().left(timeout));
  }

  /// Returns the result of a lookup by alias. If that is empty, it waits like [#await] and looks
  /// again.
  ///
  /// @param hasWaited whether the call has `after_outbox`, so that it need not wait again
  public <T> Optional<T> lookUp(
      ServedQueue queue,
      boolean hasWaited,
      RequestContext context,
      Duration timeout,
      Supplier<Optional<T>> lookup) {
    Optional<T> found = lookup.get();
    if (found.isPresent() || hasWaited) {
      return found;
    }
    outboxes.awaitRows(queue.record().namespace(), queue.name(), context.time().left(timeout));
    return lookup.get();
  }
}
