package io.querator.chaos.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class OutagesTest {
  private final Outages outages = new Outages();

  @Test
  void asksForADiagnosisFromThirtySecondsOfFailuresUntilASuccess() {
    call("probe-0", 0, 5, Result.UNKNOWN);
    call("probe-0", 28, 29, Result.FAILED);
    assertThat(outages.isDiagnosisDue()).isFalse();

    call("probe-0", 29, 30, Result.FAILED);
    call("probe-1", 29, 30, Result.OK);
    assertThat(outages.isDiagnosisDue()).isTrue();

    call("probe-0", 30, 31, Result.OK);
    assertThat(outages.isDiagnosisDue()).isFalse();
  }

  @Test
  void ignoresOtherQueuesAndCallsThatBeganBeforeASuccess() {
    call("switched", 0, 40, Result.FAILED);
    call("probe-0", 1, 2, Result.OK);
    call("probe-0", 0, 40, Result.UNKNOWN);

    assertThat(outages.isDiagnosisDue()).isFalse();
  }

  private void call(String queue, int from, int to, Result result) {
    Span span = new Span(TimeUnit.SECONDS.toNanos(from), TimeUnit.SECONDS.toNanos(to));
    outages.take(new Entry.Produce(span, 1, queue, null, List.of(), 0, result, null));
  }
}
