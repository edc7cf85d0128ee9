package io.querator.api.plan;

import io.querator.api.CallAccess;
import io.querator.client.message.PlannedChange;

/// The dry run of one kind of put call.
@FunctionalInterface
public interface Planner<Q> {
  /// Makes the call's checks against `draft`, and writes the change only there.
  ///
  /// @throws io.querator.api.ReplyException if the call would be refused
  PlannedChange plan(Q request, Draft draft, CallAccess access);
}
