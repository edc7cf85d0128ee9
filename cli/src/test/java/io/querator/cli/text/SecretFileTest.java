package io.querator.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretFileTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsJoinedFilesOfWindowsTools(String charset) throws IOException {
    String one = "\uFEFFwhsec_" + "abcd".repeat(8) + "\r\n";
    Path file = Files.write(directory.resolve("secret"), one.repeat(2).getBytes(charset));

    assertThat(SecretFile.read(file)).hasSize(2);
  }

  @Test
  void namesAWrongEncoding() throws IOException {
    Path file = Files.write(directory.resolve("secret"), new byte[] {'a', (byte) 0xe4, 'b'});

    assertThatThrownBy(() -> SecretFile.read(file)).hasMessageContaining("is not text in UTF-8");
  }
}
