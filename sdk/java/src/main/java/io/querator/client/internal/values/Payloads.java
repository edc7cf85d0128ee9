package io.querator.client.internal.values;

import static io.querator.client.work.Internals.attemptOf;

import io.querator.client.internal.base.Log;
import io.querator.client.internal.steps.Unreadable;
import io.querator.client.work.Codec;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Item;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.util.Locale;
import java.util.function.Consumer;

/// Decodes the payloads of handlers that name a class instead of a [Codec].
///
/// A payload is JSON, except for `String` and `Object`. Those classes can also hold plain text, so
/// the item's `encoding` decides, and text is never rejected for not being JSON.
public final class Payloads {

  private Payloads() {}

  /// Like a [Codec], but with access to the item's encoding.
  public interface Decoder<T> {
    T decode(Item<byte[]> item) throws Exception;

    /// Returns a decoder with the same results, with which one thread decodes the items of a batch.
    default Decoder<T> forBatch() {
      return this;
    }
  }

  /// Reads JSON, and reports the paths of the fields that its type does not have.
  private interface Reader<T> {
    T read(byte[] payload, Consumer<String> onUnknownField) throws Exception;
  }

  public static <T> Decoder<T> of(Class<T> type) {
    Decoder<T> single =
        of(type, (payload, onUnknown) -> JsonValues.DEFAULT.readPayload(payload, type, onUnknown));
    return new Decoder<>() {
      @Override
      public T decode(Item<byte[]> item) throws Exception {
        return single.decode(item);
      }

      @Override
      public Decoder<T> forBatch() {
        return of(type, new JsonSeries<>(type)::read);
      }
    };
  }

  private static <T> Decoder<T> of(Class<T> type, Reader<T> reader) {
    Decoder<T> json = item -> read(item, JsonValues.DEFAULT, reader);
    if (type != String.class && type != Object.class) {
      return json;
    }
    return item -> {
      String encoding = withoutParameters(item.encoding()).strip().toLowerCase(Locale.ROOT);
      if (encoding.endsWith("json")) {
        return json.decode(item);
      }
      boolean unmarked = !encoding.equals("text") && !encoding.equals("bytes");
      if (unmarked && Json.isValid(item.payload(), type == String.class ? "\"" : "{[")) {
        return json.decode(item);
      }
      return type.cast(
          type == String.class
              ? Codec.text().decode(item.payload())
              : textOrBytes(item.payload(), encoding));
    };
  }

  private static String withoutParameters(String encoding) {
    int end = encoding.indexOf(';');
    return end < 0 ? encoding : encoding.substring(0, end);
  }

  /// Decodes the arguments of a task.
  public static <T> Decoder<T> arguments(Class<T> type) {
    return item -> {
      JsonValues json = attemptOf(item).rules.json();
      return read(item, json, (payload, onUnknown) -> json.readPayload(payload, type, onUnknown));
    };
  }

  /// Gives the item back if it has an unknown field, which a newer producer may have added.
  private static <T> T read(Item<byte[]> item, JsonValues json, Reader<T> reader) throws Exception {
    try {
      return reader.read(item.payload(), name -> giveBack(item, name));
    } catch (RuntimeException e) {
      // A renamed field is both missing and unknown, and must not end the jobs that are waiting.
      json.fields.unknownBeside(e, item.payload()).ifPresent(name -> giveBack(item, name));
      throw e;
    }
  }

  private static void giveBack(Item<?> item, String field) {
    if (!attemptOf(item).isInBatch()) {
      throw attemptOf(item).workflow().unreadable().reportUnknown("the payload", field);
    }
    Log.warn(
        "the job is given back, because its payload has the unknown field "
            + Log.quote(field)
            + Unreadable.REMEDY,
        item);
    attemptOf(item).declinedUntil = Instant.MAX;
    throw new GiveBack(Unreadable.DELAY);
  }

  private static Object textOrBytes(byte[] payload, String encoding) throws Exception {
    try {
      return encoding.equals("bytes") ? payload : Codec.text().decode(payload);
    } catch (CharacterCodingException e) {
      return payload;
    }
  }
}
