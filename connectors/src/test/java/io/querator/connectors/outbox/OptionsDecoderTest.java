package io.querator.connectors.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OptionsDecoderTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"group": 17, "tenant": -1, "priority": 2}       | {"group": "17", "tenant": "-1", "priority": 2}
          {"unique_key": 9007199254740993, "replace": 1}   | {"unique_key": "9007199254740993", "replace": true}
          {"headers": {"a": 1.50, "b": null, "c": true}}   | {"headers": {"a": "1.50", "c": "true"}}
          {"group": null, "headers": null, "delay": null}  | {}
          {"delay": "00:00:01.5"}                          | {"delay": "0h00m01.5s"}
          {"delay": "2 days 03:04:05"}                     | {"delay": "51h04m05s"}
          {"delay": "2 3:04:05"}                           | {"delay": "51h04m05s"}
          {"max_delay": "1 day"}                           | {"max_delay": "24h00m00s"}
          {"unique": "@ 1 hour 5 mins"}                    | {"unique": "1h5m00s"}
          {"delay": "P1DT5M"}                              | {"delay": "24h5m00s"}
          {"enqueue_at": "2030-01-02 03:04:05.5-01"}       | {"enqueue_at": "2030-01-02T04:04:05.5Z"}
          {"enqueue_at": "2030-01-02 06:00:00+05:30"}      | {"enqueue_at": "2030-01-02T00:30:00Z"}
          {"enqueue_at": "2030-01-02 03:04:05 UTC"}        | {"enqueue_at": "2030-01-02T03:04:05Z"}
          {"bytes": "AAAA\\nAP8="}                         | {"bytes": "AAAAAP8="}
          "{\\"group\\": \\"g\\"}"                         | {"group": "g"}
          null                                             | {}
          []                                               | {}
          "[]"                                             | {}
          """)
  void acceptsWhatDatabasesWrite(String written, String meant) {
    assertThat(OptionsDecoder.decode(written)).isEqualTo(OptionsDecoder.decode(meant));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'delay': 5}",
        "{'group': 1.5}",
        "{'replace': 2}",
        "{'enqueue_at': '2030-01-02 03:04:05'}",
        "{'headers': {'a': [1]}}",
        "{'group': 1",
        "{'group':",
        "{'group': 1} {}",
        "[1]",
        "'text'"
      })
  void refusesWhatIsAmbiguousOrInvalid(String json) {
    assertThatThrownBy(() -> OptionsDecoder.decode(json.replace('\'', '"')))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5m",
        "waiting",
        "1 mon",
        "P1M",
        "P",
        "5",
        "01:30",
        "-00:00:01",
        "@ 1 day ago",
        "1 day -01:00:00"
      })
  void leavesOtherDurationsToTheApi(String text) {
    assertThat(SqlTimeText.duration(text)).isEqualTo(text);
  }
}
