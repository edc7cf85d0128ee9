package io.querator.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.querator.node.config.CommandLine;
import io.querator.node.config.SettingsReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SettingsLogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(Node.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  /// Returns the logged settings as `key=value`.
  private List<String> logged(boolean terminal, String... flags) {
    SettingsLog.write(SettingsReader.read(CommandLine.parse(List.of(flags)), Map.of()), terminal);
    return log.list.stream()
        .filter(line -> line.getMessage().equals("settings"))
        .flatMap(line -> line.getKeyValuePairs().stream())
        .map(pair -> pair.key + "=" + pair.value)
        .toList();
  }

  @Test
  void showsNoDefaultsOnATerminal() {
    assertThat(logged(true)).isEmpty();
  }

  @Test
  void showsChangedSettingsOnATerminal() {
    List<String> settings = logged(true, "--name=a", "--http-calls-max=17", "--start-timeout=300s");

    assertThat(settings).containsExactly("name=a", "http.calls-max=17");
  }

  @Test
  void comparesEveryStorageWithTheDefaultsAndHidesItsPassword() {
    List<String> settings =
        logged(
            true,
            "--storages-1-name=second",
            "--storages-1-url=postgres://ann@localhost/queues",
            "--storages-1-password=s3cret");

    assertThat(settings)
        .noneMatch(setting -> setting.contains("s3cret"))
        .map(setting -> setting.substring(0, setting.indexOf('=')))
        .containsExactly("storages.1.name", "storages.1.url", "storages.1.password");
  }

  @Test
  void logsAllSettingsToAFileOrPipe() {
    assertThat(logged(false, "--name=a")).contains("name=a", "hold=false", "storages.0.lanes=4");
  }

  @Test
  void logsAllSettingsAsJsonEvenOnATerminal() {
    assertThat(logged(true, "--log-format=json")).contains("log.format=json", "hold=false");
  }
}
