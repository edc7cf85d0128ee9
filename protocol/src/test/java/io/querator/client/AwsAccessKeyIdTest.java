package io.querator.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AwsAccessKeyIdTest {
  private static final String KEY = "qtr-test-" + "0".repeat(43);

  /// The example of ADR 48, computed with Python's `hmac` and `base64`.
  private static final String ID =
      "QTRXUTAYFGIAEBGJUVAQGQZCVHUG335THUKLCPGBFBT3EGEBC5UVC3FQQGX64EKBIQ5JNHUMY4F7RQ45LWLYAHYQXJJ5J5EMMSA2GAQ";

  private static final String CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567aq018= é";

  private static byte[] hash(String key) throws NoSuchAlgorithmException {
    return MessageDigest.getInstance("SHA-256").digest(key.getBytes(US_ASCII));
  }

  /// Does what a node does that knows the hash of `key`.
  private static Optional<String> recover(String id, String key) throws NoSuchAlgorithmException {
    byte[] hash = hash(key);
    return AwsAccessKeyId.parse(id)
        .filter(parsed -> parsed.locator().equals(AwsAccessKeyId.locatorOf(hash)))
        .flatMap(parsed -> parsed.decrypt(hash));
  }

  @Test
  void computesThePublishedExample() throws NoSuchAlgorithmException {
    assertThat(AwsAccessKeyId.of(KEY).text()).isEqualTo(ID);
    assertThat(recover(ID, KEY)).contains(KEY);
  }

  @Test
  void recoversKeysOfEveryLength() throws NoSuchAlgorithmException {
    for (int length = 49; length <= AwsAccessKeyId.KEY_LENGTH_MAX; length++) {
      String key = "qtr-a-" + "x".repeat(length - 6);

      String id = AwsAccessKeyId.of(key).text();

      assertThat(id).matches("QTR[A-Z2-7]+").hasSize(3 + Math.ceilDiv(8 * (10 + length), 5));
      assertThat(recover(id, key)).contains(key);
    }
  }

  @Test
  void rejectsEveryChangedCharacter() throws NoSuchAlgorithmException {
    for (int i = 0; i < ID.length(); i++) {
      for (int c = 0; c < CHARACTERS.length(); c++) {
        String changed = ID.substring(0, i) + CHARACTERS.charAt(c) + ID.substring(i + 1);
        if (!changed.equals(ID)) {
          assertThat(recover(changed, KEY)).as(changed).isEmpty();
        }
      }
    }
  }

  @Test
  void rejectsEveryTruncationAndExtension() throws NoSuchAlgorithmException {
    for (int length = 0; length < ID.length(); length++) {
      assertThat(recover(ID.substring(0, length), KEY)).as("%d characters", length).isEmpty();
    }
    for (int c = 0; c < CHARACTERS.length(); c++) {
      for (int added = 1; added <= 9; added++) {
        String extended = ID + CHARACTERS.substring(c, c + 1).repeat(added);
        assertThat(recover(extended, KEY)).as(extended).isEmpty();
      }
    }
  }

  @Test
  void parsesNoIdThatIsLongerThanThatOfTheLongestKey() {
    assertThat(AwsAccessKeyId.parse("QTR" + "A".repeat(426))).isPresent();
    assertThat(AwsAccessKeyId.parse("QTR" + "A".repeat(428))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "secret", "qtr-live-short", ID})
  void computesNoIdForOtherText(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AwsAccessKeyId.of(text))
        .withMessageStartingWith("not an API key");
  }

  @Test
  void computesNoIdForAKeyThatIsTooLong() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AwsAccessKeyId.of("qtr-a-" + "x".repeat(251)))
        .withMessage("an API key for SQS clients can have at most 256 characters");
  }

  @Test
  void hidesTheIdWhenItIsPrinted() {
    assertThat(AwsAccessKeyId.of(KEY)).hasToString("********");
  }
}
