package io.querator.client.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.querator.client.internal.testing.FakeJob;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.work.Codec;
import io.querator.client.work.NewItem;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A handler receives what was produced, or someone is told why not.
final class PayloadsTest {
  record Mail(String to, String subject, Optional<String> copy) {}

  record Filter(@Nullable String name) {}

  record Price(long id, Integer cents, BigDecimal amount) {}

  record Ping() {}

  static final class Hidden {
    final int order = 17;
  }

  private static <T> T read(Class<T> type, String encoding, byte[] payload) throws Exception {
    QueueLeaseItem.Builder item =
        QueueLeaseItem.newBuilder().setEncoding(encoding).setBytes(ByteString.copyFrom(payload));
    return Payloads.of(type).decode(FakeJob.newItem("q", item.build()));
  }

  private static <T> T read(Class<T> type, String payload) throws Exception {
    return read(type, "", payload.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sales", "12345", "007", "true", "null", "{oops", "{} x", " a\n", ""})
  void givesPlainTextToAStringOrUntypedHandler(String text) throws Exception {
    assertThat(read(String.class, text)).isEqualTo(text);
    assertThat(read(Object.class, text)).isEqualTo(text);
  }

  @Test
  void followsTheEncoding() throws Exception {
    byte[] quoted = "\"a\"".getBytes(UTF_8);

    assertThat(read(String.class, "Application/JSON; charset=utf-8", quoted)).isEqualTo("a");
    assertThat(read(String.class, "", quoted)).isEqualTo("a");
    assertThat(read(String.class, "text", quoted)).isEqualTo("\"a\"");
    assertThat(read(Object.class, "bytes", quoted)).isEqualTo(quoted);
    assertThat(read(Object.class, "", new byte[] {-1})).isEqualTo(new byte[] {-1});
    assertThat(read(Object.class, " {\"id\":3889108265204450030}"))
        .isEqualTo(Map.of("id", 3889108265204450030L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{\"order\":17}"})
  void refusesAnObjectWithoutAnyFieldOfTheRecord(String json) {
    assertThatThrownBy(() -> Codec.json(Mail.class).decode(json.getBytes(UTF_8)))
        .hasMessageEndingWith("none of the fields of %s: to, subject, copy", Mail.class.getName());
  }

  @Test
  void acceptsAnObjectThatLacksOnlySomeOrOptionalFields() throws Exception {
    assertThat(read(Mail.class, "{\"to\":\"ada\"}").to()).isEqualTo("ada");
    assertThat(read(Mail.class, "{\"to\":null}").to()).isNull();
    assertThat(read(Filter.class, "{}")).isEqualTo(new Filter(null));
    assertThat(read(Ping.class, "{}")).isEqualTo(new Ping());
  }

  @Test
  void readsNumbersExactlyOrNotAtAll() throws Exception {
    assertThat(read(Price.class, "{\"id\":3889108265204450030,\"cents\":20.0,\"amount\":19.99}"))
        .isEqualTo(new Price(3889108265204450030L, 20, new BigDecimal("19.99")));
    for (String json : List.of("{\"id\":19.99}", "{\"id\":1,\"cents\":19.99}")) {
      assertThatThrownBy(() -> read(Price.class, json))
          .hasMessageContaining("expected an integer, but found 19.99");
    }
  }

  @Test
  void refusesToProduceWhatWouldArriveChanged() {
    assertThatThrownBy(() -> NewItem.json(Map.of("a", new Hidden())))
        .hasMessageContaining("would be written as {}");
    assertThatThrownBy(() -> NewItem.json(List.of(CompletableFuture.completedFuture(1))))
        .hasMessageContaining("wait for its result first");
    String half = "😀".substring(0, 1);
    assertThatIllegalArgumentException().isThrownBy(() -> NewItem.text(half));
    assertThatIllegalArgumentException().isThrownBy(() -> NewItem.text("😀").group(half));
    assertThat(NewItem.json(new Ping()).message().getBytes().toStringUtf8()).isEqualTo("{}");
  }
}
