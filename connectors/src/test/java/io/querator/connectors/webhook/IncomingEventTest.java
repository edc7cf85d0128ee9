package io.querator.connectors.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.client.message.QueueProduceItem;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncomingEventTest {
  private static final String REQUIRED = "{'specversion':'1.0','id':'1','source':'/s','type':'t'";

  private static IncomingEvent structured(String json) {
    return IncomingEvent.structured(json.replace('\'', '"').getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'a': [1.10, 12345678901234567890], 'é': '😀'}",
        "[]",
        "'a\\u00e9'",
        "1.10",
        "true"
      })
  void keepsJsonDataByteForByte(String data) {
    for (String end : List.of("}", " , 'count': 3}")) {
      QueueProduceItem item = structured(REQUIRED + ",'subject':'é','data': " + data + end).item();

      assertThat(item.getBytes().toStringUtf8()).isEqualTo(data.replace('\'', '"'));
      assertThat(item.getEncoding()).isEqualTo("application/json");
    }
  }

  @Test
  void readsTextBase64AndExtensions() {
    QueueProduceItem text =
        structured(REQUIRED + ",'data':'a\\nb','datacontenttype':'text/plain','n':3,'gone':null}")
            .item();

    assertThat(text.getBytes().toStringUtf8()).isEqualTo("a\nb");
    assertThat(text.getHeadersMap())
        .isEqualTo(
            Map.of(
                "ce-id",
                "1",
                "ce-source",
                "/s",
                "ce-n",
                "3",
                "ce-sent-as",
                "absent:time json:n text:data"));
    assertThat(structured(REQUIRED + ",'data_base64':'AP8='}").data()).containsExactly(0, -1);
  }

  @Test
  void keepsCharactersThatTheSenderDidNotPercentEncode() {
    Map<String, String> headers =
        Map.of("ce-specversion", "1.0", "ce-id", "заказ", "ce-source", "ö%C3%A9", "ce-type", "t");

    assertThat(IncomingEvent.binary(headers, new byte[0]).attributes())
        .containsEntry("id", "заказ")
        .containsEntry("source", "öé");
  }

  @Test
  void decodesTheHeadersOfBinaryMode() {
    Map<String, String> headers =
        Map.of(
            "ce-specversion",
            "1.0",
            "ce-id",
            "%C3%A9%2541 100%",
            "ce-source",
            "\"a \\\"b\"",
            "ce-type",
            "t",
            "ce-traceparent",
            "p");

    assertThat(IncomingEvent.binary(headers, new byte[0]).item().getHeadersMap())
        .isEqualTo(
            Map.of(
                "ce-id",
                "é%41 100%",
                "ce-source",
                "a \"b",
                "traceparent",
                "p",
                "ce-sent-as",
                "absent:data absent:time text:traceparent"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ",'id':'2'}",
        ",'Big':'a'}",
        ",'a':{}}",
        ",'data':1,'data_base64':''}",
        ",'data_base64':'!'}",
        "} {}",
        ",'data':{"
      })
  void refusesInvalidEvents(String end) {
    assertThatThrownBy(() -> structured(REQUIRED + end))
        .hasMessageStartingWith("event is invalid; ");
  }

  @Test
  void stopsParsingAnEventWithTooManyAttributes() {
    String attributes =
        IntStream.range(0, 2_000).mapToObj(",'a%d':1"::formatted).collect(Collectors.joining());

    assertThatThrownBy(() -> structured(REQUIRED + attributes + "}"))
        .hasMessageContaining("more than 2000 attributes");
  }
}
