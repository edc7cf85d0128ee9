package io.querator.api.outbox;

import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.AliasFields;
import io.querator.service.ServedQueue;
import java.time.Duration;

/// Applies the field `after_outbox` of the calls that name a job by its alias.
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
}
