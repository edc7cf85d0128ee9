package io.querator.benchmarks.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LedgerTest {
  private final Ledger ledger = new Ledger(100);

  @Test
  void missesAnItemUntilItHasArrivedAtEveryDestination() {
    List<String> payloads = ledger.issue(2, 3);

    payloads.forEach(payload -> ledger.arrive(ledger.number(payload), 0));
    ledger.arrive(ledger.number(payloads.getLast()), 2);

    assertThat(payloads).allMatch(payload -> payload.length() == 100);
    assertThat(ledger.missing()).isEqualTo(3);
  }

  @Test
  void refusesADuplicateAnUnsentItemAndAChangedPayload() {
    String payload = ledger.issue(1, 1).getFirst();
    ledger.arrive(0, 0);

    assertThatThrownBy(() -> ledger.arrive(0, 0)).hasMessageContaining("item 0 arrived more often");
    assertThatThrownBy(() -> ledger.arrive(1, 0)).hasMessageContaining("item 1 arrived more often");
    for (String changed : List.of(payload.substring(0, 99) + "!", "short")) {
      assertThatThrownBy(() -> ledger.number(changed)).hasMessageContaining("changed payload");
    }
  }
}
