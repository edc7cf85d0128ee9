package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MessageIdTest {
  /// The SHA-256 of `abc` begins with `ba7816bf 8f01 cfea 4141 40de5dae2223`.
  @Test
  void isTheStartOfTheHashWithTheVersionAndVariantOfARandomUuid() {
    assertThat(MessageId.of("abc")).isEqualTo("ba7816bf-8f01-4fea-8141-40de5dae2223");
  }
}
