package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.config.CommandLine;
import io.querator.node.config.SettingsReader;
import io.querator.storage.url.PasswordSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Passwords in settings of their own, for each kind of database.
final class StoragePasswordTest {
  @TempDir private Path directory;

  private static @Nullable String password(String url, String variable, String value) {
    Map<String, String> environment = Map.of("QUERATOR_STORAGES_0_" + variable, value);
    CommandLine flags = CommandLine.parse(List.of("--storage", url, "--storages-0-user", "me"));
    return Databases.password(
            SettingsReader.read(flags, environment).settings().storages().getFirst())
        .current();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres://h/d",
        "mysql://h/d",
        "mariadb://h/d",
        "mongodb://h/d?authSource=admin"
      })
  void areAnyTextAlsoInAFile(String url) throws IOException {
    String password = " / ? # @ : % & = + \" ' \\ $ ü 漢 ";
    Path file = Files.writeString(directory.resolve("password"), password + "\r\n");

    assertThat(password(url, "PASSWORD", password)).isEqualTo(password);
    assertThat(password(url, "PASSWORD_FILE", file.toString())).isEqualTo(password);
  }

  @Test
  void keepsTheLastPasswordWhileTheFileIsBeingReplaced() throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "first");
    PasswordSource password = PasswordFile.open(file);

    Files.writeString(file, "second");
    assertThat(password.current()).isEqualTo("second");
    Files.delete(file);
    assertThat(password.current()).isEqualTo("second");
    Files.createFile(file);
    assertThat(password.current()).isEqualTo("second");
    Files.writeString(file, "third");
    assertThat(password.current()).isEqualTo("third");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void readsAPipeOnlyOnce() throws IOException, InterruptedException {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    new ProcessBuilder("sh", "-c", "echo secret >pipe").directory(directory.toFile()).start();

    assertThat(PasswordFile.open(pipe).current()).isEqualTo("secret");
  }
}
