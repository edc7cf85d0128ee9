package io.querator.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.access.KeyText;
import io.querator.node.config.AccessSettings;
import io.querator.storage.TestDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingKeysTest {
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(10);
  private static final String OLD = "qtr-admin-" + "0123456789".repeat(5);
  private static final String NEW = "qtr-admin-" + "9876543210".repeat(5);

  private final AtomicReference<Instant> clock = new AtomicReference<>(Instant.EPOCH);
  private final Path file = TestDirectories.create("keys").resolve("admin-keys");

  SettingKeysTest() throws IOException {}

  private SettingKeys keys() throws IOException {
    return new SettingKeys(
        new AccessSettings(null, null, file, null, true, null, false), () -> clock.get());
  }

  private void change(String content) throws IOException {
    Files.writeString(file, content);
    clock.updateAndGet(now -> now.plus(LONG_ENOUGH).plusMillis(1));
  }

  private static boolean takes(SettingKeys keys, String key) {
    String hash = KeyText.hash(key);
    boolean byLocator = keys.adminHash(KeyText.locator(hash)).filter(hash::equals).isPresent();
    assertThat(keys.isAdmin(hash)).isEqualTo(byLocator);
    return byLocator;
  }

  @Test
  void replacesAKeyWithoutRefusingACall() throws IOException {
    Files.writeString(file, OLD);
    SettingKeys keys = keys();
    assertThat(keys.needed()).isTrue();
    assertThat(takes(keys, OLD)).isTrue();
    assertThat(takes(keys, NEW)).isFalse();

    change("\n " + OLD + "\r\n" + NEW + "\n\n");
    assertThat(takes(keys, OLD)).isTrue();
    assertThat(takes(keys, NEW)).isTrue();

    change(NEW);
    assertThat(takes(keys, NEW)).isTrue();
    assertThat(takes(keys, OLD)).isFalse();
  }

  @Test
  void goesOnWithTheFormerKeysWhereTheFileIsOfNoUse() throws IOException {
    Files.writeString(file, OLD);
    SettingKeys keys = keys();

    for (String content : new String[] {"", "half-a-k", OLD + "\n" + NEW.substring(0, 20)}) {
      change(content);
      assertThat(takes(keys, OLD)).as(content).isTrue();
    }
    change(NEW);
    Files.delete(file);

    assertThat(takes(keys, OLD)).isTrue();
  }

  @Test
  void startsWithNoFileThatIsOfNoUse() throws IOException {
    assertThatThrownBy(this::keys).isInstanceOf(NoSuchFileException.class);

    Files.writeString(file, "\n");
    assertThatThrownBy(this::keys).hasMessage("there is no key in it");

    Files.writeString(file, OLD + "\nsecret");
    assertThatThrownBy(this::keys)
        .hasMessage("a key " + KeyText.FORM_TEXT)
        .hasMessageNotContaining("secret");
  }

  @Test
  void knowsTheNewKeyForAllCallsThatComeTogetherAfterAQuietTime() throws Exception {
    Files.writeString(file, OLD);
    SettingKeys keys = keys();
    int callers = 8;
    try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
      for (int round = 0; round < 20; round++) {
        String key = NEW + round;
        change("\n".repeat(100_000) + key); // takes a while to read
        Callable<Boolean> call = () -> takes(keys, key);

        for (Future<Boolean> taken : threads.invokeAll(Collections.nCopies(callers, call))) {
          assertThat(taken.get()).isTrue();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void revokesAKeyWhenTheNewFileHasAByteOrderMark(String charset) throws IOException {
    Files.writeString(file, OLD);
    SettingKeys keys = keys();

    Files.write(file, ("\uFEFF" + NEW + "\r\n").getBytes(charset));
    clock.updateAndGet(now -> now.plus(LONG_ENOUGH));

    assertThat(takes(keys, NEW)).isTrue();
    assertThat(takes(keys, OLD)).isFalse();
  }
}
