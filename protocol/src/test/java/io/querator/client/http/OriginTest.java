package io.querator.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OriginTest {
  @ParameterizedTest
  @CsvSource({
    "http://queue_node:2319, queue_node, 2319, queue_node:2319",
    "HTTPS://stack_queue.1.internal./a, stack_queue.1.internal., 443, stack_queue.1.internal.",
    "http://[::1]:80, ::1, 80, [::1]",
    "http://10.0.0.1:, 10.0.0.1, 80, 10.0.0.1"
  })
  void readsHostAndPort(URI url, String host, int port, String header) {
    Origin origin = Origin.of(url);

    assertThat(origin.bareHost()).isEqualTo(host);
    assertThat(origin.port()).isEqualTo(port);
    assertThat(origin.authority()).isEqualTo(header);
  }

  @ParameterizedTest
  @CsvSource({
    "ftp://a, http:// or https://",
    "http://me:secret@a_b, user name",
    "http://a:x, host name",
    "http://a:65536, 65535"
  })
  void saysWhatIsWrong(URI url, String problem) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Origin.of(url))
        .withMessageContaining(problem);
  }
}
