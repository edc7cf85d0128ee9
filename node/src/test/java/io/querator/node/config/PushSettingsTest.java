package io.querator.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.setting.ByteSize;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PushSettingsTest {
  private static final long HEAP = 384 << 20;

  @Test
  void takesAnEighthOfTheHeapByDefault() {
    assertThat(PushSettings.DEFAULT.memoryBytes(HEAP)).isEqualTo(16 << 20);
    assertThat(PushSettings.DEFAULT.reserveBytes(HEAP)).isEqualTo(32 << 20);
  }

  @Test
  void takesNoReserveOutOfAGivenSize() {
    PushSettings given =
        new PushSettings("public", null, null, false, null, null, 1, ByteSize.parse("8MiB"));

    assertThat(given.memoryBytes(HEAP)).isEqualTo(8 << 20);
    assertThat(given.reserveBytes(HEAP)).isEqualTo(16 << 20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.test:3128",
        "https://u:hunter2@a.test",
        "http://u:hunter2%@a.test",
        "http://u:hunter2"
      })
  void refusesAnInvalidProxyWithoutQuotingIt(String url) {
    assertThatThrownBy(
            () -> new PushSettings("public", null, new Secret(url), false, null, null, 1, null))
        .hasMessageContaining("must be http://HOST:PORT")
        .hasMessageNotContaining("hunter2");
  }
}
