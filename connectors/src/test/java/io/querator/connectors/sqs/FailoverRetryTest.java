package io.querator.connectors.sqs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.Outcome;
import io.querator.client.RefusalCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FailoverRetryTest {
  private static final ReplyException FAILING =
      ReplyException.retry(RefusalCode.FAILING, "failing", Outcome.NOT_EXECUTED);
  private static final ReplyException UNKNOWN = Refusals.perhapsDone();

  private long nanos;
  private final FailoverRetry retry = new FailoverRetry(() -> nanos, pause -> nanos += pause);

  /// A call that fails with each of these errors in turn, and then succeeds.
  private static Supplier<String> failing(List<ReplyException> errors) {
    Deque<ReplyException> left = new ArrayDeque<>(errors);
    return () -> {
      if (!left.isEmpty()) {
        throw left.remove();
      }
      return "done";
    };
  }

  private static List<ReplyException> outage(ReplyException first) {
    List<ReplyException> errors = new ArrayList<>(Collections.nCopies(1_000, FAILING));
    errors.addFirst(first);
    return errors;
  }

  @Test
  void repeatsAnyCallThatWasNotExecuted() {
    List<ReplyException> errors = List.of(FAILING, Refusals.notReady());

    assertThat(retry.run(failing(errors), false, Duration.ZERO)).isEqualTo("done");
  }

  @Test
  void repeatsOnlyAnIdempotentCallAfterAnUnknownOutcome() {
    assertThat(retry.run(failing(List.of(UNKNOWN)), true, Duration.ZERO)).isEqualTo("done");
    assertThatThrownBy(() -> retry.run(failing(List.of(UNKNOWN)), false, Duration.ZERO))
        .isSameAs(UNKNOWN);
  }

  @Test
  void spreadsThreeAttemptsOfAClientOverTenSecondsOfUnknownOutcomes() {
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThatThrownBy(() -> retry.run(failing(List.of(UNKNOWN)), false, Duration.ZERO))
          .isSameAs(UNKNOWN);
    }

    assertThat(Duration.ofNanos(nanos)).hasSeconds(10);
  }

  @Test
  void givesUpTenSecondsAfterTheWaitForItems() {
    assertThatThrownBy(() -> retry.run(failing(outage(FAILING)), true, Duration.ofSeconds(20)))
        .isSameAs(FAILING);

    assertThat(Duration.ofNanos(nanos)).hasSeconds(30);
  }

  @Test
  void reportsAnUnknownOutcomeEvenIfLaterAttemptsWereNotExecuted() {
    assertThatThrownBy(() -> retry.run(failing(outage(UNKNOWN)), true, Duration.ZERO))
        .isSameAs(UNKNOWN);
  }

  @Test
  void leavesOtherErrorsToTheClient() {
    for (ReplyException error :
        List.of(
            Refusals.overloaded(), Refusals.paused(""), Refusals.left(), Refusals.invalid("x"))) {
      assertThatThrownBy(() -> retry.run(failing(List.of(error)), true, Duration.ZERO))
          .isSameAs(error);
    }
  }

  /// A lease request that is answered without waiting unparks its own thread.
  @Test
  void pausesEvenIfEachAttemptLeavesAPermit() {
    Supplier<String> call = failing(List.of(FAILING, FAILING));
    long start = System.nanoTime();

    FailoverRetry.REAL_TIME.run(
        () -> {
          LockSupport.unpark(Thread.currentThread());
          return call.get();
        },
        true,
        Duration.ZERO);

    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isGreaterThanOrEqualTo(Duration.ofMillis(200));
  }
}
