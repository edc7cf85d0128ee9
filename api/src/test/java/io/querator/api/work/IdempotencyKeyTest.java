package io.querator.api.work;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.querator.client.message.QueueProduceRequest;
import io.querator.storage.state.KeyHash;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The hashes of a request are stored. If one changed, a node would refuse the repeat of a request
/// that was first sent before an upgrade, so never edit an expected value.
final class IdempotencyKeyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ab4cb645ddcf0e2b7e11c693e55e9f7b | kind: "k" reference: "r" encoding: "e"
          df98b9c5df7849671f5001fbc7c8693b | enqueueAt { seconds: 17 nanos: 5 }
          6558b5ed23b035a58f8d42eeb7430c2b | delay: "1m"
          bf2bb38ac45b4c75a692d46f09244e66 | priority: 1
          d4bbc71d15716b9a0f78fe5c1d6c9605 | tenant: "t" group: "g"
          28966132b8bf1d96c290cb91c80c66e3 | group: "g" unique: "1h" replace: true maxDelay: "1h"
          fbb8f740ec192e81ffd1c8e47969018e | uniqueKey: "u"
          172706af88238fada6697e1a46a1e661 | alias: "a"
          3f19c92b27b8de1e20d7c29e6f31fad7 | headers { key: "b" value: "2" } headers { key: "a" value: "1" }
          0e6b89284776212c72b8fadcf1f83dd6 | attributes { name: "b" } attributes { name: "a" }
          e548da4d3fe70b224eedd310aac6667b | traceHeader: "t"
          d99629b9e0b549c8d7dc4bda6d931f96 | deduplicationId: "d"
          145955f576bf13ed61674440d2e16f44 | uniqueScope: "partition"
          0af7e063a327c9e9fda6c7f409d36896 | delay: "1m" priority: 1 group: "g" uniqueKey: "u" alias: "a" traceHeader: "t" headers { key: "a" }
          9b1d29e3323d6582aaafae710afbb3c8 | kind: ""
          9b1d29e3323d6582aaafae710afbb3c8 | priority: 3
          9b1d29e3323d6582aaafae710afbb3c8 | protectStarted: true
          9b1d29e3323d6582aaafae710afbb3c8 | protectStarted: false
          """)
  void keepsTheStoredHashOfAnItem(String expected, String fields) throws TextFormat.ParseException {
    QueueProduceRequest request =
        TextFormat.parse("items { utf8: 'payload' " + fields + " }", QueueProduceRequest.class);

    KeyHash hash = requireNonNull(IdempotencyKey.of(request, "key")).request();

    assertThat("%016x%016x".formatted(hash.high(), hash.low())).isEqualTo(expected);
  }
}
