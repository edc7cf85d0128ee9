package io.querator.client.release;

import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import java.util.function.Function;

/// Makes calls by alias with `after_outbox` where the cluster has that field.
public final class AfterOutbox {
  private AfterOutbox() {}

  /// Repeats the call without the field if a node is older than 0.6.0, so that aliases keep working
  /// during a rolling upgrade.
  ///
  /// @param call gets the value for the field
  public static <A> A call(boolean wanted, Function<Boolean, A> call) {
    try {
      return call.apply(wanted);
    } catch (QueratorException e) {
      if (!wanted || !e.is(RefusalCode.TOO_OLD)) {
        throw e;
      }
      return call.apply(false);
    }
  }
}
