package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalCodeTest {
  @ParameterizedTest
  @EnumSource
  void isWhatTheDetailsSayWhateverTheMessage(RefusalCode code) {
    assertThat(
            RefusalCode.of(Map.of("reason", code.text()), "queue is overloaded; try again later"))
        .contains(code);
  }

  /// A node that is older than a code sends only the message.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "NO_ITEMS | request timeout; no items are in the queue, try again",
        "NOT_FINISHED | request timeout; the request was not finished in time, try again",
        "OVERLOADED | queue is overloaded; try again later",
        "FAILING | partition not available; partition '3' is failing, retry again",
        "MOVED | partition not found; partition '3' may have moved, retry again",
        "STARTING | service is starting; try again later",
        "STOPPING | service is shutting down",
        "DELETED | queue is shutting down",
        "UNAVAILABLE | internal error, try your request again",
        "NO_QUEUE | queue does not exist; no such queue named 'a'",
        "NO_DEAD_QUEUE | dead_queue does not exist; 'a' was not found, create it first",
        "QUEUE_EXISTS | invalid queue; 'a' already exists",
        "DUPLICATE_CLIENT | duplicate client id; a client cannot make multiple leased requests",
        "NO_ITEM | invalid storage id; 'a' does not exist",
        "NO_ITEM | invalid alias; 'a' does not exist",
        "NO_ITEM | alias is invalid; no item has the alias 'a'",
        "NOT_LEASED | item(s) cannot be split; 'a' is not marked as leased",
        "NO_KEEP | queue keeps nothing; set keep on 'a'",
        "NO_LEADER | cluster has no leader; try again later",
        "QUOTA | namespace quota exceeded; 'shop' allows 10 items, try again later"
      })
  void isToldFromTheMessageWhereThereIsNone(RefusalCode code, String message) {
    assertThat(RefusalCode.of(Map.of("outcome", "unknown"), message)).contains(code);
  }

  @Test
  void isUnknownWhereALaterVersionHasAnother() {
    assertThat(RefusalCode.of(Map.of("reason", "too-hot"), "service is shutting down")).isEmpty();
  }
}
