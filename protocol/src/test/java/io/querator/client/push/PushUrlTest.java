package io.querator.client.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PushUrlTest {
  @ParameterizedTest
  @CsvSource({
    "https://a.test/hooks,       https://a.test/hooks,         true",
    "https://a.test/hooks,       HTTPS://A.test:443/hooks/1?x, true",
    "https://a.test/hooks/,      https://a.test/hooks/1,       true",
    "https://a.test,             https://a.test/any,           true",
    "https://a.test/hooks?key=1, https://a.test/hooks/1,       true",
    "https://a.test/hooks,       https://a.test/hooks2,        false",
    "https://a.test/hooks,       https://a.test/Hooks,         false",
    "https://a.test/hooks,       https://a.test/?/hooks,       false",
    "https://a.test,             https://a.test.b.test/,       false",
    "https://a.test,             https://a.test:444/,          false",
    "https://a.test,             http://a.test:443/,           false"
  })
  void isBelowAPrefixOnlyAtASlash(String prefix, String url, boolean below) {
    assertThat(PushUrl.parse(url).isBelow(PushUrl.parse(prefix))).isEqualTo(below);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a.test/x",
        "ftp://a.test/",
        "https://",
        "https:a.test",
        "https://token@a.test/",
        "https://a.test/#token",
        "https://a.test/a\\b",
        "https://a.test/a b",
        "https://a.test/a\r\nHost: b",
        "https://a.test:70000/",
        "https://a.test/a/../b",
        "https://a.test/a/..",
        "https://a.test/./b",
        "https://a.test/a/%2E%2e/b",
        "https://a.test/a/.%2e%2fb",
        "https://a.test/a%5C..%5Cb",
        "https://a.test/a/..;/b"
      })
  void refusesWithoutQuoting(String url) {
    assertThatThrownBy(() -> PushUrl.parse(url))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("it")
        .hasMessageNotContainingAny("a.test", "token");
  }

  @Test
  void encodesThePathAndHidesTheQuery() {
    PushUrl url = PushUrl.parse("https://a.test/.well-known/é...?token=1");

    assertThat(url.target()).isEqualTo("/.well-known/%C3%A9...?token=1");
    assertThat(url).hasToString("https://a.test/.well-known/%C3%A9...");
    assertThatThrownBy(() -> PushUrl.parse("https://a.test/" + "a".repeat(2000)))
        .hasMessageContaining("2000");
  }
}
