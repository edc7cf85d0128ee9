package io.querator.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.Limits;
import io.querator.client.http.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/// Converts the beginning of a response body to text. Some servers compress it although the request
/// did not ask for that.
final class ResponseText {
  private static final Pattern CHARSET = Pattern.compile("(?i);\\s*charset=\"?([a-z0-9][\\w.:-]*)");

  private ResponseText() {}

  static String of(Response response) {
    byte[] body = response.body();
    String coding = response.header("content-encoding").toLowerCase(Locale.ROOT);
    byte[] bytes =
        switch (coding) {
          case "gzip", "x-gzip", "deflate" -> inflate(body, coding);
          case "br", "zstd", "compress" -> new byte[0];
          default -> body;
        };
    if (bytes.length == 0) {
      return body.length == 0 ? "" : "(the body is compressed with " + coding + ")";
    }
    boolean isCut = response.truncated() || bytes.length == Limits.ITEM_ERROR_BYTES_MAX;
    String text = decode(bytes, response.header("content-type"), isCut);
    return text.replace("\0", "").replace("\uFEFF", "").strip();
  }

  private static byte[] inflate(byte[] body, String coding) {
    byte[] text = new byte[Limits.ITEM_ERROR_BYTES_MAX];
    int length = 0;
    InputStream bytes = new ByteArrayInputStream(body);
    try (InputStream in =
        coding.equals("deflate") ? new InflaterInputStream(bytes) : new GZIPInputStream(bytes)) {
      for (int read = in.read(text); read > 0; read = in.read(text, length, text.length - length)) {
        length += read;
      }
    } catch (IOException e) {
      // Only the beginning of a long body has been received.
      return Arrays.copyOf(text, length);
    }
    return Arrays.copyOf(text, length);
  }

  /// Uses the declared charset, or UTF-8. Invalid bytes become U+FFFD, because the text only
  /// describes the result of a delivery.
  private static String decode(byte[] bytes, String contentType, boolean isCut) {
    Matcher label = CHARSET.matcher(contentType);
    Charset charset = label.find() ? Charset.forName(label.group(1), UTF_8) : UTF_8;
    CharsetDecoder decoder =
        charset
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE);
    CharBuffer text = CharBuffer.allocate((int) (bytes.length * decoder.maxCharsPerByte()));
    // Unless the input is complete, this leaves out a last character that was cut off.
    decoder.decode(ByteBuffer.wrap(bytes), text, !isCut);
    return text.flip().toString();
  }
}
