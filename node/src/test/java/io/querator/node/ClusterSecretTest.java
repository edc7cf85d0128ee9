package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.querator.node.config.ClusterSettings;
import io.querator.node.config.CommandLine;
import io.querator.node.config.SettingsReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterSecretTest {
  private static final String SECRET = "what all nodes know, Füchse too";

  @TempDir private Path directory;

  private static byte[] given(String flag, String value) {
    ClusterSettings settings =
        SettingsReader.read(CommandLine.parse(List.of(flag, value)), Map.of()).settings().cluster();
    return ClusterSecret.of(settings);
  }

  private byte[] inFile(byte[] content) throws IOException {
    Path file = Files.write(directory.resolve("secret"), content);
    return given("--cluster-secret-file", file.toString());
  }

  @Test
  void isTheSameHoweverAnEditorSavesIt() throws IOException {
    byte[] secret = given("--cluster-secret", SECRET);

    assertThat(secret).isEqualTo(SECRET.getBytes(StandardCharsets.UTF_8));
    assertThat(inFile((SECRET + "\n").getBytes(StandardCharsets.UTF_8))).isEqualTo(secret);
    assertThat(inFile(("\uFEFF" + SECRET + "\r\n").getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(secret);
    assertThat(inFile(("\uFEFF" + SECRET + "\r\n").getBytes(StandardCharsets.UTF_16LE)))
        .isEqualTo(secret);
  }

  @Test
  void refusesAFileWithoutText() {
    assertThatExceptionOfType(StartException.class)
        .isThrownBy(() -> inFile("\uFEFF \n".getBytes(StandardCharsets.UTF_8)))
        .withMessageContaining("is empty: write 16 characters or more into it");
    assertThatExceptionOfType(StartException.class)
        .isThrownBy(() -> inFile(SECRET.getBytes(StandardCharsets.ISO_8859_1)))
        .withMessageContaining("save it in that encoding");
    assertThatExceptionOfType(StartException.class)
        .isThrownBy(() -> inFile(SECRET.getBytes(StandardCharsets.UTF_16BE)))
        .withMessageEndingWith("secret: line 1 is not text in UTF-8: save it in that encoding");
  }
}
