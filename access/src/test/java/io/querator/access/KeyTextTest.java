package io.querator.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.AwsAccessKeyId;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTextTest {
  private static final String ENTROPY = "0123456789abcdefghijABCDEFGHIJ0123456789abc";

  @Test
  void makesKeysOfTheForm() {
    String key = KeyText.create("shop", new SecureRandom());

    assertThat(key).matches("qtr-shop-[0-9A-Za-z]{43}");
    assertThat(KeyText.isKey(key)).isTrue();
    assertThat(KeyText.prefix(key)).isEqualTo(key.substring(0, "qtr-shop-".length() + 8));
    assertThat(KeyText.create("shop", new SecureRandom())).isNotEqualTo(key);
  }

  /// By `printf %s KEY | openssl dgst -sha256 -binary | basenc --base64url`
  @Test
  void keepsTheHashAlone() {
    assertThat(KeyText.hash("qtr-live-" + ENTROPY))
        .isEqualTo("4urNndXypUFAy_do899Q2ylrwlThFeoLl2HUIp_K34k");
  }

  @Test
  void removesKeysAndAwsAccessKeyIdsFromText() {
    String key = "qtr-live-" + ENTROPY;
    String id = AwsAccessKeyId.of(key).text();

    assertThat(KeyText.withoutKeys("a " + key + " b " + id + "/20260101 QTR2026"))
        .isEqualTo("a qtr-live-01234567... b QTR.../20260101 QTR2026");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "qtr-live-",
        "qtr--" + ENTROPY,
        "qtr-LIVE-" + ENTROPY,
        "qtr-12345678901234567-" + ENTROPY,
        "key-live-" + ENTROPY,
        "qtr-live-0123456789abcdefghijABCDEFGHIJ0123456789ab",
        "qtr-live-" + ENTROPY + "_"
      })
  void knowsWhatIsNoKey(String text) {
    assertThat(KeyText.isKey(text)).isFalse();
  }
}
