package io.querator.client.work;

import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.base.Ranges;
import io.querator.client.internal.values.Json;
import io.querator.client.message.QueueSplitRequest;
import java.time.Duration;

/// How a job waits for the parts of a split or gather. Immutable: each method returns a changed
/// copy.
public final class SplitOptions {
  /// Waits until every part has completed or failed, for at most the queue's expire timeout.
  public static final SplitOptions DEFAULTS = new SplitOptions(QueueSplitRequest.newBuilder());

  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(1);

  private final QueueSplitRequest request;

  private SplitOptions(QueueSplitRequest.Builder request) {
    this.request = request.build();
  }

  /// Keeps waiting for a part that is dead-lettered, so that you can fix its cause and redrive it.
  public SplitOptions requireSuccess() {
    return new SplitOptions(request().setRequireSuccess(true));
  }

  /// Continues after this time, from 1 second to 365 days, even if parts are missing.
  public SplitOptions timeout(Duration value) {
    Ranges.check("timeout", value, TIMEOUT_MIN, Limits.DELAY_MAX);
    return new SplitOptions(request().setTimeout(GoDuration.format(value)));
  }

  /// Sets the [Item#memo] of the next step, as JSON of up to 4 KiB.
  public SplitOptions memo(Object value) {
    return memoText(Json.text(value));
  }

  /// Like [#memo], but sends the text as it is.
  public SplitOptions memoText(String text) {
    return new SplitOptions(
        request().setMemo(Outputs.storable("memo", text, Limits.MEMO_BYTES_MAX)));
  }

  QueueSplitRequest.Builder request() {
    return request.toBuilder();
  }
}
