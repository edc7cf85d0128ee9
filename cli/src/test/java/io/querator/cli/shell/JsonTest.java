package io.querator.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

final class JsonTest {
  @Test
  void writesWhatAMapperWrites() {
    ObjectNode all = Json.object().put("a\"", "ü\n").put("bytes", new byte[100]).putNull("null");
    all.putArray("list").add(true).add(Long.MIN_VALUE).add(1e-9).add(Double.NaN).addObject();

    assertThat(Json.text(all, false)).isEqualTo(all.toString());
    assertThat(Json.text(all, true)).isEqualTo(all.toPrettyString());
  }
}
