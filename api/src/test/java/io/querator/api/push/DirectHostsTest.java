package io.querator.api.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DirectHostsTest {
  @ParameterizedTest
  @CsvSource({
    "corp.test, true",
    "a.b.CORP.test., true",
    "mycorp.test, false",
    "corp.test.example, false",
    "mail.svc, true",
    "a.lan, true",
    "10.2.3.4, true",
    "10.3.0.1, false",
    "[fd00::1], true",
    "10.2.3.4.example, false"
  })
  void matchesDomainsAndNetworks(String host, boolean expected) {
    DirectHosts hosts = DirectHosts.parse("Corp.test, .svc,*.lan 10.2.0.0/16,fd00::/8,");

    assertThat(hosts.contains(host)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "10.*", "10.2", "a.test:8080", "http://a.test", "a.test|b.test"})
  void refusesAnEntryThatWouldNeverMatch(String entry) {
    assertThatThrownBy(() -> DirectHosts.parse(entry))
        .hasMessageContainingAll("must be host names", entry);
  }
}
