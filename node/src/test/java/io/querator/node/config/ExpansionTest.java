package io.querator.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ExpansionTest {
  private static final String OFF = "expand-variables: no\n";
  private static final String SECRET = "a: #'${OTHER} $OTHER {{ b }}";

  @TempDir Path directory;

  private SettingsReader.Read read(String text, String... flags) throws IOException {
    Path file = Files.writeString(directory.resolve("f"), text);
    List<String> arguments =
        Stream.concat(Stream.of("--config=" + file), Stream.of(flags)).toList();
    return SettingsReader.read(CommandLine.parse(arguments), Map.of("CLUSTER_SECRET", SECRET));
  }

  @Test
  void expandsVariablesOnceUnlessThatIsTurnedOff() throws IOException {
    String file =
        "cluster.secret: ${CLUSTER_SECRET}\nlisten: a:${PORT:-7}\ndata: $${a}\nname: ${NAME:-}\n";

    for (SettingsReader.Read read :
        List.of(read(file), read(file + OFF, "--expand-variables=true"))) {
      assertThat(read.settings().cluster().secret()).isEqualTo(new Secret(SECRET));
      assertThat(read.settings().listen()).isEqualTo(new HostPort("a", 7));
      assertThat(read.settings().data()).isEqualTo(Path.of("${a}"));
      assertThat(read.settings().name()).isNull();
      assertThat(read.warnings()).isEmpty();
    }
  }

  @Test
  void needsAVariableUnlessItsSettingIsOverridden() throws IOException {
    String file = "name: ${NAME}";

    assertThatThrownBy(() -> read(file))
        .hasMessageEndingWith("f:1:7: name: the environment variable NAME is not set, or is empty");
    assertThat(read(file, "--name=a").settings().name()).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${CLUSTER_SECRET}",
        "${env:CLUSTER_SECRET}",
        "$THE_CLUSTER_SECRET",
        "$(CLUSTER_SECRET)",
        "{{ .CLUSTER_SECRET }}"
      })
  void refusesAPlaceholderAsTheClusterSecretWithoutQuotingIt(String value) {
    for (ThrowingCallable reading :
        List.<ThrowingCallable>of(
            () -> read(OFF + "cluster.secret: '" + value + "'"),
            () -> read("", "--cluster-secret=" + value))) {
      assertThatThrownBy(reading)
          .hasMessageContaining("cluster.secret has a placeholder")
          .hasMessageNotContaining("CLUSTER_SECRET");
    }
  }

  @Test
  void warnsAboutAPlaceholderInAnotherSetting() throws IOException {
    SettingsReader.Read read = read(OFF + "data: ${DATA}");

    assertThat(read.settings().data()).isEqualTo(Path.of("${DATA}"));
    assertThat(read.warnings()).singleElement().asString().contains("data has a placeholder");
  }

  @Test
  void warnsAboutATag() throws IOException {
    assertThat(read("data: !env DATA").warnings())
        .singleElement()
        .asString()
        .contains("f:1:7: data has a YAML tag");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${HOME}/a",
        "$HOME",
        "pa$$WORD",
        "x7$KQ9z",
        "a=$external",
        "$2a$10$ABC",
        "~/a",
        "1.5",
        "true"
      })
  void doesNotWarnAboutOrdinaryValues(String value) throws IOException {
    assertThat(read("data: " + value).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "listen: ${LISTEN}|LISTEN is not set",
        "name: {{ name }}|render the template",
        "expand-variables: maybe|must be true or false"
      })
  void explainsAnInvalidValue(String line, String advice) {
    assertThatThrownBy(() -> read("data: a\n" + line)).hasMessageContainingAll("f:2:", advice);
  }

  @Test
  void readsBackWhatItShows() throws IOException {
    NodeSettings settings = read("data: $${a}").settings();

    assertThat(read(Rendering.yaml(settings)).settings()).isEqualTo(settings);
  }
}
