package io.querator.api.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.querator.client.Limits;
import io.querator.client.message.QueueProduceItem;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class JsonTextTest {
  private static final ListGate ALL = ListGate.upTo(Integer.MAX_VALUE);

  private final MessageCodec<QueueProduceItem> codec =
      MessageCodec.of(QueueProduceItem.getDefaultInstance());

  static Stream<String> values() {
    return Stream.of(
        "null",
        "true",
        "false",
        "-0",
        "1.10",
        "1E+400",
        "9".repeat(5_000) + "." + "0".repeat(5_000),
        "\"\"",
        "\"é😀\\u0000\\ud83d\\uDE00\\\\ud800\\\"\"",
        "[]",
        "{}",
        "{ \"a\" : [1, {\"json\": null}],\n \"a\": 2 }",
        "{\"" + "k".repeat(100_000) + "\":\"" + "v".repeat(100_000) + "\"}",
        nested(Limits.JSON_DEPTH_MAX));
  }

  static Stream<String> others() {
    return Stream.of(
        "",
        " ",
        "nul",
        "NaN",
        "01",
        "1.",
        "1 2",
        "[1,]",
        "[1",
        "{a:1}",
        "\"a",
        "\"\t\"",
        "\"\\x\"",
        "\"\\ud83d\"",
        "\"\\ude00\\ud83d\"",
        "{\"\\ud83dx\":1}",
        "\uFEFF1",
        nested(Limits.JSON_DEPTH_MAX + 1),
        nested(100_000));
  }

  private static String nested(int depth) {
    return "[".repeat(depth) + "]".repeat(depth);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("values")
  void keepsTheTextOfAValue(String value) {
    QueueProduceItem item = QueueProduceItem.newBuilder().setKind("é").setJson(value).build();
    Encoded json = codec.encodeJson(item);

    assertThat(new String(json.buffer(), 0, json.length(), UTF_8))
        .isEqualTo("{\"kind\":\"é\",\"json\":" + value + "}");
    assertThat(fromJson("{\"kind\":\"é\",\"json\":" + value + "}")).isEqualTo(item);
    assertThat(fromJson("\uFEFF{\"json\" \n: " + value + " ,\"kind\":\"é\"}")).isEqualTo(item);
    assertThat(fromProtobuf(item)).isEqualTo(item);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("others")
  void refusesWhatIsNoAcceptableValue(String text) {
    assertThatExceptionOfType(CodecException.class)
        .isThrownBy(() -> fromJson("{\"json\":" + text + "}"));
    assertThatExceptionOfType(CodecException.class)
        .isThrownBy(() -> fromProtobuf(QueueProduceItem.newBuilder().setJson(text).build()));
  }

  @Test
  void namesTheLimitOfNesting() {
    assertThatExceptionOfType(CodecException.class)
        .isThrownBy(() -> fromJson("{\"json\":" + nested(100_000) + "}"))
        .satisfies(e -> assertThat(e.hint().advice()).contains("at most 96 deep"));
  }

  @Test
  void takesNoMalformedUtf8ForAValue() {
    assertThat(JsonText.isValue(ByteString.copyFrom(new byte[] {'"', (byte) 0xC3, '"'}))).isFalse();
  }

  private QueueProduceItem fromJson(String json) {
    byte[] body = json.getBytes(UTF_8);
    return codec.decodeJson(body, body.length, ALL).message();
  }

  private QueueProduceItem fromProtobuf(QueueProduceItem item) {
    return codec.decodeProtobuf(item.toByteArray(), item.getSerializedSize(), ALL).message();
  }
}
