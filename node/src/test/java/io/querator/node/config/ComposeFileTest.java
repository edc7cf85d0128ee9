package io.querator.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// What `docker-compose.yml` gives to the nodes. No container is started.
class ComposeFileTest {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+):-([^}]*)}");
  private static final String PASSWORD = "p@ss/w?rd#%41:$HOME'\" \\";
  private static Map<?, ?> file = Map.of();

  @BeforeAll
  static void readFile() throws IOException {
    String text = Files.readString(Path.of("..", "docker-compose.yml"));
    LoadSettings settings = LoadSettings.builder().setMaxAliasesForCollections(200).build();
    file = (Map<?, ?>) new Load(settings).loadFromString(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x-postgres-settings", "x-mysql-settings", "x-tls-settings"})
  void takesAnyPassword(String settings) {
    SettingsReader.Read read =
        SettingsReader.read(CommandLine.parse(List.of()), environment(section(settings)));

    assertThat(read.unknownVariables()).isEmpty();
    assertThat(read.settings().storages())
        .singleElement()
        .extracting(StorageSettings::password)
        .isEqualTo(new Secret(PASSWORD));
  }

  @Test
  void publishesPortsOnlyOnLoopback() {
    List<String> published =
        section("services").values().stream()
            .map(service -> flat(service).get("ports"))
            .filter(Objects::nonNull)
            .flatMap(ports -> ((List<?>) ports).stream())
            .map(port -> VARIABLE.matcher(port.toString()).replaceAll("$2"))
            .toList();

    assertThat(published).isNotEmpty().allMatch(port -> port.startsWith("127.0.0.1:"));
  }

  /// Several builds under one name make the next `up` replace all nodes at once.
  @Test
  void buildsTheImageInOneServiceOfEachDatabase() {
    Map<?, ?> services = section("services");

    assertThat(
            services.entrySet().stream()
                .filter(service -> flat(service.getValue()).containsKey("build"))
                .map(service -> (Object) service.getKey()))
        .isEqualTo(List.of("node-a", "mysql-node-a", "mongodb-node-a", "tls-node-a"));
  }

  private static Map<?, ?> section(String name) {
    return (Map<?, ?>) Objects.requireNonNull(file.get(name), name);
  }

  private static Map<String, String> environment(Map<?, ?> settings) {
    Map<String, String> environment = new HashMap<>();
    flat(settings)
        .forEach((name, value) ->
            environment.put(
                name,
                VARIABLE
                    .matcher(String.valueOf(value))
                    .replaceAll(variable -> Matcher.quoteReplacement(given(variable)))));
    return environment;
  }

  private static String given(MatchResult variable) {
    return variable.group(1).endsWith("_PASSWORD") ? PASSWORD : variable.group(2);
  }

  /// With what it merges.
  private static Map<String, Object> flat(@Nullable Object mapping) {
    Map<String, Object> flat = new HashMap<>();
    Map<?, ?> own = (Map<?, ?>) Objects.requireNonNull(mapping);
    if (own.get("<<") != null) {
      flat.putAll(flat(own.get("<<")));
    }
    own.forEach((key, value) -> flat.put(String.valueOf(key), value));
    flat.keySet().removeAll(Set.of("<<"));
    return flat;
  }
}
