package io.querator.api.quota;

import io.querator.api.Refusals;
import io.querator.service.AdmissionRules;
import io.querator.service.AdmissionRules.Obstacle;

/// Turns a queue's decision about new items into the error that the client gets.
public final class Admissions {
  private Admissions() {}

  /// @throws io.querator.api.ReplyException if the queue has not accepted the items
  public static void check(AdmissionRules.Decision decision) {
    switch (decision.obstacle()) {
      case null -> {}
      case Obstacle.Paused(var note) -> throw Refusals.paused(note);
      case Obstacle.QuotaFull(var namespace, var itemsMax) ->
          throw Quotas.exceeded(namespace, itemsMax, QuotaKind.ITEMS);
    }
  }
}
