package io.querator.client.work;

import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.util.Locale;

/// Decodes the payloads of handlers that name a class instead of a [Codec].
///
/// A payload is JSON, except for `String` and `Object`. Those classes can also hold plain text, so
/// the item's `encoding` decides, and text is never rejected for not being JSON.
final class Payloads {

  private Payloads() {}

  /// Like a [Codec], but with access to the item's encoding.
  interface Decoder<T> {
    T decode(Item<byte[]> item) throws Exception;

    /// Returns a decoder with the same results, with which one thread decodes the items of a batch.
    default Decoder<T> forBatch() {
      return this;
    }
  }

  static <T> Decoder<T> of(Class<T> type) {
    Decoder<T> single = of(type, Codec.json(type));
    return new Decoder<>() {
      @Override
      public T decode(Item<byte[]> item) throws Exception {
        return single.decode(item);
      }

      @Override
      public Decoder<T> forBatch() {
        return of(type, new JsonSeries<>(type));
      }
    };
  }

  private static <T> Decoder<T> of(Class<T> type, Codec<T> json) {
    if (type != String.class && type != Object.class) {
      return item -> json.decode(item.payload());
    }
    return item -> {
      String encoding = withoutParameters(item.encoding()).strip().toLowerCase(Locale.ROOT);
      if (encoding.endsWith("json")) {
        return json.decode(item.payload());
      }
      boolean unmarked = !encoding.equals("text") && !encoding.equals("bytes");
      if (unmarked && Json.isValid(item.payload(), type == String.class ? "\"" : "{[")) {
        return json.decode(item.payload());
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

  /// Decodes the arguments of a task, which a newer producer may have extended.
  static <T> Decoder<T> arguments(Class<T> type) {
    return item -> {
      JsonValues json = item.attempt().rules.json();
      try {
        return json.readPayload(item.payload(), type, name -> unknownArgument(item, name));
      } catch (RuntimeException e) {
        // A renamed argument is both missing and unknown, and must not end the jobs that are
        // waiting.
        json.fields.unknownBeside(e, item.payload()).ifPresent(name -> unknownArgument(item, name));
        throw e;
      }
    };
  }

  private static void unknownArgument(Item<?> item, String name) {
    if (!item.attempt().isInBatch()) {
      throw item.attempt().workflow().unreadable().reportUnknown("the payload", name);
    }
    String problem =
        "the task %s does not know the argument %s"
            .formatted(Log.quote(item.kind()), Log.quote(name));
    Log.warn(problem + "; the job is given back", item);
    item.attempt().declinedUntil = Instant.MAX;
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
