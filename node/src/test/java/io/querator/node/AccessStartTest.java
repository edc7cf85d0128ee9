package io.querator.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.querator.access.AccessData;
import io.querator.node.config.CommandLine;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.SettingsReader;
import io.querator.node.log.HeardLog;
import io.querator.storage.TestDirectories;
import io.querator.storage.memory.MemoryAccessLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whom a node lets in by its settings alone.
class AccessStartTest {
  private static final String EVERYWHERE = "--listen=0.0.0.0:0";
  private static final InetAddress PUBLIC = InetAddress.ofLiteral("203.0.113.7");
  private static final InetAddress PRIVATE = InetAddress.ofLiteral("10.1.2.3");
  private static final String KEY = "qtr-admin-01234567890123456789012345678901234567890123456789";

  private static NodeSettings settings(String... flags) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(flags));
    arguments.add("--data=" + TestDirectories.create("start"));
    return SettingsReader.read(CommandLine.parse(arguments), Map.of()).settings();
  }

  /// What a start says of access.
  private static List<String> told(NodeSettings settings) {
    try (HeardLog log = new HeardLog(AccessStart.class.getName());
        AccessData data = new AccessData(new MemoryAccessLog(), List::of, InstantSource.system())) {
      data.start().orTimeout(10, TimeUnit.SECONDS).join();
      AccessStart.begin(settings, data, "node");
      return log.lines();
    }
  }

  /// All who reach a node on this machine alone have its address.
  @ParameterizedTest
  @CsvSource({
    "--listen=localhost:0, INFO authentication is off: every local program has full access",
    "--listen=127.0.0.1:0, INFO authentication is off: every local program has full access"
  })
  void needsNoModeOnLoopback(String listen, String said) throws IOException {
    NodeSettings settings = settings(listen);

    AccessStart.checkMode(settings);
    assertThat(AccessStart.rules(settings.access(), InstantSource.system()).needed()).isFalse();
    assertThat(catchThrowable(() -> AccessStart.sites(settings).checkAddress(PRIVATE))).isNull();
    assertThat(AccessStart.note(settings)).isEmpty();
    assertThat(told(settings)).containsExactly(said);
  }

  @ParameterizedTest
  @ValueSource(strings = {EVERYWHERE, "--listen=:2319", "--listen=[::]:0", "--listen=10.1.2.3:0"})
  void doesNotStartBeyondLoopbackWithoutAMode(String listen) throws IOException {
    NodeSettings settings = settings(listen);

    assertThatThrownBy(() -> new Node(settings))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("access.mode", "keys", "private", "open");
  }

  @Test
  void refusesAnAdminKeyThatTheModeWouldIgnore() {
    assertThatThrownBy(() -> settings("--access-mode=private", "--access-admin-key=" + KEY))
        .hasMessageContaining("choose keys, or remove the admin key");
  }

  @Test
  void servesPublicAddressesInModeOpenButNotInModePrivate() throws IOException {
    NodeSettings closed = settings(EVERYWHERE, "--access-mode=private");
    NodeSettings open = settings(EVERYWHERE, "--access-mode=open");

    assertThatThrownBy(() -> AccessStart.sites(closed).checkAddress(PUBLIC))
        .hasMessage("access denied; this node is open to private addresses only, see access.mode");
    AccessStart.sites(closed).checkAddress(PRIVATE);
    AccessStart.sites(open).checkAddress(PUBLIC);

    String note = "open to everybody who reaches this node, since access.mode is open";
    assertThat(AccessStart.note(open)).contains(note);
    assertThat(told(open)).containsExactly("WARN " + note);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--access-mode=keys", "--access-admin-key=" + KEY})
  void asksForKeysWhereTheyAreWantedOrThereIsOne(String flag) throws IOException {
    NodeSettings settings = settings(EVERYWHERE, flag);

    AccessStart.checkMode(settings);
    assertThat(AccessStart.rules(settings.access(), InstantSource.system()).needed()).isTrue();
    AccessStart.sites(settings).checkAddress(PUBLIC);
    assertThat(told(settings))
        .startsWith("INFO callers need API keys")
        .last()
        .asString()
        .startsWith("WARN API keys are sent in clear text");
  }

  @ParameterizedTest
  @CsvSource({
    "--access-mode=key,          access.mode",
    "--access-mod=keys,          'did you mean --access-mode?'",
    "--access-admin-key=secret,  access.admin-key",
    "--access-metrics-key=secret,  access.metrics-key"
  })
  void doesNotStartWithAWordThatItDoesNotKnow(String flag, String said) {
    assertThatThrownBy(() -> settings(flag))
        .hasMessageContaining(said)
        .hasMessageNotContaining("secret");
  }

  @Test
  void keepsTheFirstKeyOutOfRedirectedOutput() throws IOException {
    NodeSettings settings = settings("--access-mode=keys");
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream original = System.out;

    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      told(settings);
    } finally {
      System.setOut(original);
    }

    String key = Files.readString(settings.data().resolve("admin-key")).strip();
    assertThat(key).startsWith("qtr-");
    assertThat(printed.toString(UTF_8)).doesNotContain(key);
  }

  @Test
  void doesNotStartWithoutTheFileOfAdminKeys() throws IOException {
    NodeSettings settings = settings("--access-admin-key-file=none/such");

    assertThatThrownBy(() -> AccessStart.rules(settings.access(), InstantSource.system()))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("access.admin-key-file none/such");
  }
}
