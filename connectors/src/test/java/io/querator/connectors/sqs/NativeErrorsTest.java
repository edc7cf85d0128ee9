package io.querator.connectors.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.access.AccessRefusal;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.client.Outcome;
import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class NativeErrorsTest {
  private static String translated(ReplyException refusal) {
    SqsError error = NativeErrors.translate(refusal, true).error();
    return error.status() + " " + error.code() + ";" + error.fault();
  }

  @Test
  void distinguishesAnUnknownOutcomeFromACallThatWasNotExecuted() {
    for (ReplyException unknown :
        List.of(Refusals.perhapsDone(), Refusals.storageAway(Outcome.UNKNOWN))) {
      assertThat(translated(unknown)).isEqualTo("500 InternalError;Receiver");
    }
    for (ReplyException notExecuted :
        List.of(Refusals.starting(), Refusals.shutdown(), Refusals.left(), Refusals.notReady())) {
      assertThat(translated(notExecuted)).isEqualTo("503 ServiceUnavailable;Receiver");
    }
  }

  @Test
  void asksClientsToBackOffFromOverloadAndQuotas() {
    ReplyException quota = ReplyException.retry(RefusalCode.QUOTA, "quota", Outcome.NOT_EXECUTED);

    assertThat(translated(quota)).isEqualTo("403 RequestThrottled;Sender");
    assertThat(translated(Refusals.overloaded())).isEqualTo("403 RequestThrottled;Sender");
  }

  @Test
  void namesAMissingPermission() {
    ReplyException denied = new ReplyException(AccessRefusal.denied(Permission.QUEUE_LEASE, "a"));

    assertThat(translated(denied)).isEqualTo("403 AccessDenied;Sender");
    assertThat(NativeErrors.translate(denied, true)).hasMessageContaining("queue.lease");
    assertThat(NativeErrors.translate(denied, false).error())
        .isEqualTo(SqsError.MISSING_AUTHENTICATION_TOKEN);
  }
}
