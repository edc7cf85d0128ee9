package io.querator.storage.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamePatternTest {
  @ParameterizedTest
  @CsvSource({
    "orders, orders, true",
    "orders, orders-eu, false",
    "orders-*, orders-, true",
    "orders-*, orders-eu, true",
    "orders-*, order, false",
    "*-dead, orders-dead, true",
    "*-dead, orders-dead-2, false",
    "*, anything, true",
    "a*a, a, false",
    "a*a, aa, true",
    "a*b*c, a-b-c, true",
    "a*b*c, a-c-b, false",
    "a*bc*c, abc, false",
    "a*bc*c, abcc, true",
    "a**b, ab, true",
    "a.c, abc, false"
  })
  void matchesAnyTextForAStar(String pattern, String name, boolean matches) {
    assertThat(new NamePattern(pattern).matches(name)).isEqualTo(matches);
  }
}
