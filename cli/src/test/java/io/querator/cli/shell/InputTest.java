package io.querator.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InputTest {
  private static Input stdin(InputStream in) {
    OutputStream none = OutputStream.nullOutputStream();
    return new Input(
        new Shell(Map.of(), in, none, none, false, CompletableFuture::new, _ -> {}), Input.STDIN);
  }

  private static String read(byte[] bytes, Charset charset) throws IOException {
    return stdin(new ByteArrayInputStream(bytes)).reader(charset).readAllAsString();
  }

  private static String read(byte[] bytes) throws IOException {
    return read(bytes, UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void readsTheEncodingThatAMarkOrTheUserNames(Charset charset) throws IOException {
    String text = "Zoë\n\n 日本 🐀\n".repeat(2000);

    for (String end : List.of("\n", "\r\n", "\r")) {
      String saved = text.replace("\n", end);

      assertThat(read(("\uFEFF" + saved).getBytes(charset), StandardCharsets.ISO_8859_1))
          .isEqualTo(text);
      assertThat(read(saved.getBytes(charset), charset)).isEqualTo(text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE", "windows-1250"})
  void refusesAnUnmarkedEncodingAndNamesTheOptionOnlyWhereItExists(Charset charset) {
    byte[] bytes = "in Łódź\n".getBytes(charset);

    assertThatThrownBy(() -> read(bytes)).hasMessageContainingAll("stdin, line 1:", "--charset");
    assertThatThrownBy(() -> stdin(new ByteArrayInputStream(bytes)).text(100))
        .hasMessage("stdin: line 1 is not text in UTF-8: save it in that encoding");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-32"})
  void needsAMarkForAnEncodingWithoutAByteOrder(Charset charset) throws IOException {
    assertThat(read("\uFEFFab".getBytes(charset + "LE"), charset)).isEqualTo("ab");
    assertThatThrownBy(() -> read("ab".getBytes(charset + "LE"), charset))
        .hasMessageEndingWith("--charset %1$sLE or --charset %1$sBE".formatted(charset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "abc", "abcd"})
  @Timeout(10)
  void passesOnTheFirstLineOfAPipeBeforeTheNextArrives(String line) throws IOException {
    try (PipedOutputStream writer = new PipedOutputStream()) {
      Input input = stdin(new PipedInputStream(writer));
      writer.write((line + "\n").getBytes(UTF_8));

      assertThat(new BufferedReader(input.reader(UTF_8)).readLine()).isEqualTo(line);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "a\n"})
  void readsWhatIsShorterThanAMark(String text) throws IOException {
    assertThat(read(text.getBytes(UTF_8))).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\r\nZoë\r\n", "a\nb\0"})
  void namesTheLineThatIsNoText(String text) {
    assertThatThrownBy(() -> read(text.getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageStartingWith("stdin, line 2:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\0b\n", "\0abc\n", "\0\0abc", "abc\0"})
  void namesANulInsteadOfAskingForAnEncoding(String text) {
    assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
        .hasMessageStartingWith("stdin, line 1: text cannot contain the character NUL");
  }
}
