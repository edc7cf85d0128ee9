package io.querator.webhook;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.Limits;
import io.querator.client.http.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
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

  /// Browsers assume this for unlabelled text, and for the label ISO-8859-1.
  private static final Charset WESTERN = Charset.forName("windows-1252");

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

  private static String decode(byte[] bytes, String contentType, boolean isCut) {
    int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    if (mark == 0xFEFF || mark == 0xFFFE) {
      return new String(bytes, UTF_16);
    }
    Matcher label = CHARSET.matcher(contentType);
    Charset declared =
        label.find() && Charset.isSupported(label.group(1))
            ? Charset.forName(label.group(1))
            : WESTERN;
    // Servers add the label ISO-8859-1 by default, even if the application writes UTF-8.
    boolean isWestern = WESTERN.contains(declared) || declared.equals(ISO_8859_1);
    if (isWestern || declared.equals(UTF_8)) {
      CharBuffer text = CharBuffer.allocate(bytes.length);
      if (!UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), text, !isCut).isError()) {
        return text.flip().toString();
      }
    }
    return new String(bytes, isWestern ? WESTERN : declared);
  }
}
