package io.querator.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.querator.client.message.QueueProduceRequest;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What people type by hand, and what they are told.
class HintsTest {
  private final MessageCodec<QueueProduceRequest> produce =
      MessageCodec.of(QueueProduceRequest.getDefaultInstance());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "{\"items\":[{\"enqueue_at\":\"2030-01-01 10:00:00\"}]} | enqueue_at | a time is a text"
            + " with date, T, time, and Z | 2030-01-01T10:00:00Z",
        "{\"items\":[{\"enqueue_at\":1893492000}]} | enqueue_at | a time is a text with date, T,"
            + " time, and Z | 2030-01-01T10:00:00Z",
        "{\"items\":[{\"bytes\":\"hello!\"}]} | bytes | bytes are written in base64 | aGVsbG8h",
        "{\"items\":[{\"reference\":123}]} | reference | this is a text: put the value in double"
            + " quotes | ^^",
        "{\"items\":[{\"utf8\":{\"id\":1}}]} | utf8 | give an object or a list in json | ^^",
        "{\"items\":[{\"kind\":{}}]} | kind | turn the value into one first | ^^",
        "{\"items\":[{\"headers\":{\"try\":1}}]} | headers | the value of 'try' is wrong; this is a"
            + " text: put the value in double quotes | ^^",
        "{\"items\":[{\"headers\":[\"a\"]}]} | headers | this is an object of names and texts |"
            + " {\"name\": \"value\"}",
        "{\"request_timeout\":30} | request_timeout | this is a text: put the value in double"
            + " quotes | 30s",
        "{\"items\":{\"utf8\":\"a\"}} | items | this is a list, also of one | ^^",
        "{\"queue\":\"a\"} | queue | the fields are queue_name, request_timeout, items | ^^",
        "{'queue_name':'a'} | ^^ | names and texts stand in plain double quotes | {\"queue_name\":"
            + " \"email-queue\"}",
        "{queue_name:a} | ^^ | names and texts stand in plain double quotes | {\"queue_name\":"
            + " \"email-queue\"}",
        "{“queue_name”:“a”} | ^^ | names and texts stand in plain double quotes | {\"queue_name\":"
            + " \"email-queue\"}",
        "{\"queue_name\": None} | ^^ | names and texts stand in plain double quotes |"
            + " {\"queue_name\": \"email-queue\"}",
        "{\"queue_name\":\"a\", } | ^^ | no comma may stand before the closing bracket |"
            + " {\"queue_name\": \"email-queue\"}",
        "{\"items\":[{},]} | ^^ | no comma may stand before the closing bracket | {\"queue_name\":"
            + " \"email-queue\"}",
        "queue_name=a&items=b | ^^ | names and texts stand in plain double quotes |"
            + " {\"queue_name\": \"email-queue\"}",
        "{\"queue_name\":\"a\" | ^^ | the body ends too early | {\"queue_name\": \"email-queue\"}",
        "^^ | ^^ | the body is empty | {\"queue_name\": \"email-queue\"}",
        "^ \n^ | ^^ | the body is empty | {\"queue_name\": \"email-queue\"}",
        "{/* mine */} | ^^ | JSON has no comments | {\"queue_name\": \"email-queue\"}",
      })
  void saysWhatWouldBeRight(String json, String field, String advice, String example) {
    Hint hint = refused(json, StandardCharsets.UTF_8);

    assertThat(hint.field()).isEqualTo(field);
    assertThat(hint.advice()).contains(advice);
    assertThat(hint.example()).isEqualTo(example);
  }

  @ParameterizedTest
  @CsvSource({"UTF-16", "UTF-16LE", "UTF-16BE"})
  void namesTheEncodingThatShellsWriteFilesIn(String charset) {
    assertThat(refused("{\"queue_name\":\"a\"}", Charset.forName(charset)).advice())
        .contains("UTF-16");
  }

  @Test
  void namesAnotherEncoding() {
    assertThat(refused("{\"queue_name\":\"bücher\"}", StandardCharsets.ISO_8859_1).advice())
        .contains("send UTF-8");
  }

  private Hint refused(String json, Charset charset) {
    byte[] body = json.getBytes(charset);
    return catchThrowableOfType(
            CodecException.class,
            () -> produce.decodeJson(body, body.length, ListGate.upTo(Integer.MAX_VALUE)))
        .hint();
  }
}
