package io.querator.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.NotExecuted;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.Outcome.Unknown;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The texts of the refusals that clients can meet at any time.
class RefusalsTest {
  private static final String NOT_FINISHED =
      "request timeout; the request was not finished in time, try again";
  private static final String MOVED =
      "partition not found; partition '4' may have moved, retry again";

  @ParameterizedTest
  @MethodSource("refusals")
  void keepTheirTexts(String message, String outcome, Outcome<Boolean> meant) {
    assertThatThrownBy(() -> Refusals.value(4, meant))
        .isInstanceOfSatisfying(
            ReplyException.class,
            refusal -> {
              assertThat(refusal.code()).isEqualTo(ReplyCode.RETRY_REQUEST);
              assertThat(refusal.text()).isEqualTo(message);
              assertThat(refusal.details()).containsEntry("outcome", outcome);
              assertThat(Refusals.<Boolean>outcome(refusal)).isEqualTo(meant);
            });
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        Arguments.of(MOVED, "not-executed", new NotExecuted<>(Reason.MOVED)),
        Arguments.of(
            "queue is overloaded; try again later",
            "not-executed",
            new NotExecuted<>(Reason.OVERLOADED)),
        Arguments.of(NOT_FINISHED, "not-executed", new NotExecuted<>(Reason.TIMEOUT)),
        Arguments.of(
            "partition not available; partition '4' is failing, retry again",
            "not-executed",
            new NotExecuted<>(Reason.FAILING)),
        Arguments.of(NOT_FINISHED, "unknown", new Unknown<>(true)),
        Arguments.of("internal error, try your request again", "unknown", new Unknown<>(false)));
  }

  @Test
  void ofNodesThatComeAndGoHaveTextsAndCodes() {
    assertThat(Refusals.starting().text()).isEqualTo("service is starting; try again later");
    assertThat(Refusals.left().text()).isEqualTo("service is shutting down");
    assertThat(Refusals.starting().why()).contains(RefusalCode.STARTING);
    assertThat(Refusals.shutdown().why()).contains(RefusalCode.STOPPING);
  }
}
