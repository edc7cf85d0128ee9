package io.querator.client.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/// A payload is read in a batch as it is read alone, whatever comes before and after it.
final class JsonSeriesTest {
  private static final String GOOD = "{\"user\":1,\"page\":\"é\"}";

  private static final List<String> PAYLOADS =
      List.of(
          GOOD,
          "{}",
          "{\"other\":{\"user\":2}}",
          "{\"user\":2,\"other\":2}",
          "{\"user\":19.99}",
          "{\"user\":3,\"page\":\"" + "x".repeat(20_000) + "\"}",
          " {\"user\":4}\n",
          "{\"user\":5}{\"user\":6}",
          "{\"user\":5}" + " ".repeat(20_000) + "{}",
          // The first object ends where the parser's buffer ends.
          "{\"page\":\"" + "x".repeat(8000 - 11) + "\"}{}",
          "{\"user\":7}}",
          "{\"user\":8,\"other\":{}",
          "{\"page\":\"}",
          "\"}",
          "{\0}\0}",
          "[{}]",
          "17",
          "null",
          "");

  record Click(long user, String page) {}

  /// Counts the bytes that its parser has read.
  @JsonDeserialize(using = EndReader.class)
  record End(long offset) {}

  static final class EndReader extends ValueDeserializer<End> {
    @Override
    public End deserialize(JsonParser parser, DeserializationContext context) {
      return new End(parser.skipChildren().currentLocation().getByteOffset());
    }
  }

  private interface Reader {
    Object read(byte[] payload, Consumer<String> onUnknownField) throws Exception;
  }

  private static Object outcome(Reader reader, String payload) {
    List<String> unknown = new ArrayList<>();
    try {
      return reader.read(payload.getBytes(UTF_8), unknown::add) + " " + unknown;
    } catch (Exception e) {
      return List.of(e.getClass(), String.valueOf(e.getMessage()));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Click.class, Object.class, Map.class, String.class, Runnable.class})
  void givesEachPayloadTheValueOrErrorThatItHasAlone(Class<?> type) {
    for (String first : PAYLOADS) {
      for (String second : PAYLOADS) {
        Reader series = new JsonSeries<>(type)::read;
        Reader alone = (json, onUnknown) -> JsonValues.DEFAULT.readPayload(json, type, onUnknown);

        for (String payload : List.of(first, second, GOOD)) {
          assertThat(outcome(series, payload)).isEqualTo(outcome(alone, payload));
        }
      }
    }
  }

  @Test
  void readsGoodPayloadsWithOneParser() throws Exception {
    JsonSeries<End> series = new JsonSeries<>(End.class);
    byte[] payload = GOOD.getBytes(UTF_8);

    End first = series.read(payload, _ -> {});
    End second = series.read(payload, _ -> {});

    assertThat(second.offset()).isEqualTo(first.offset() + payload.length);
  }
}
