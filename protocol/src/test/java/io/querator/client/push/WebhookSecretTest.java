package io.querator.client.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookSecretTest {
  private static final String COUNTING = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

  /// The example that the reference libraries of Standard Webhooks are tested with.
  @Test
  void signsTheExampleOfTheStandard() {
    WebhookSecret secret = WebhookSecret.parse("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");

    // The earlier signature must leave nothing behind.
    var _ = secret.sign("earlier", 1, new byte[] {1});

    assertThat(
            secret.sign(
                "msg_p5jXN8AQM9LWM0D4loKWxJek",
                1614265330,
                "{\"test\": 2432232314}".getBytes(UTF_8)))
        .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
  }

  @Test
  void derivesASecretForEachTenantAndLabel() {
    WebhookSecret secret = WebhookSecret.parse(COUNTING);

    assertThat(secret.forTenant("acme").text())
        .isEqualTo("whsec_9Rxphp1idudTCAhsw1fba4ANjcl6gdj03VOymEmD8HU=")
        .isNotEqualTo(secret.forTenant("acme", "2").text());
    assertThatThrownBy(() -> secret.forTenant("acme", "1:a")).hasMessageContaining("a label has");
    assertThatThrownBy(() -> secret.forTenant("")).hasMessageContaining("tenant");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "whsec_",
        "whsec_AAEC",
        "whsec_!!",
        "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
      })
  void refusesOtherTextsWithoutQuotingThem(String text) {
    assertThatThrownBy(() -> WebhookSecret.parse(text))
        .hasMessage("a secret is 'whsec_' followed by the base64 of 24 to 64 bytes")
        .hasNoCause();
  }
}
