package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalCodeTest {
  @ParameterizedTest
  @EnumSource
  void isWhatTheDetailsSay(RefusalCode code) {
    assertThat(RefusalCode.of(Map.of("reason", code.text()))).contains(code);
  }

  @Test
  void isEmptyWithoutAKnownReason() {
    assertThat(RefusalCode.of(Map.of("outcome", "unknown"))).isEmpty();
    assertThat(RefusalCode.of(Map.of("reason", "too-hot"))).isEmpty();
  }
}
