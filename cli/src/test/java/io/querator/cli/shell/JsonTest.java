package io.querator.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonTest {
  @Test
  void writesWhatAMapperWrites() {
    ObjectNode all = Json.object().put("a\"", "ü\n").put("bytes", new byte[100]).putNull("null");
    all.putArray("list").add(true).add(Long.MIN_VALUE).add(1e-9).add(Double.NaN).addObject();

    assertThat(Json.text(all, false)).isEqualTo(all.toString());
    assertThat(Json.text(all, true)).isEqualTo(all.toPrettyString());
  }

  @Test
  void readsWhatAMapperReads() throws IOException {
    String text =
        """
        {"a": [1, -99999999999999999999, 1e-9, true, null, [], {"a": {}}], "b": {"c": "ü"}, "d": false}
        """;

    assertThat(Json.parse(text)).hasToString(Json.mapper().readTree(text).toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", "{", "[1,", "{\"a\":", "{} {}", "{\"a\":1,\"a\":2}", "<html>"})
  void findsNoDocumentIn(String text) {
    assertThat(Json.document(text)).isEmpty();
  }

  @Test
  void findsNoDocumentInWhatIsNestedWithoutBounds() {
    assertThat(Json.document("[".repeat(100_000) + "]".repeat(100_000))).isEmpty();
  }
}
