package io.querator.node.config;

import io.querator.settings.PathText;
import io.querator.settings.Placeholders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Puts the sources of settings together: defaults, overridden by the file, overridden by the
/// environment, overridden by flags.
public final class SettingsReader {
  /// The default settings file, which need not exist.
  private static final Path FILE = Path.of("querator.yaml");

  private SettingsReader() {}

  /// The settings, and details of their sources.
  ///
  /// @param file that settings were read from, if any
  /// @param unknownVariables environment variables that have the prefix but resemble no setting
  /// @param warnings about values that are valid but probably not meant, without quoting them
  public record Read(
      NodeSettings settings,
      @Nullable Path file,
      List<String> unknownVariables,
      List<String> warnings) {}

  /// Reads settings. The file is that of `--config`, else that of `QUERATOR_CONFIG`, else
  /// `querator.yaml` in the working directory if there is one.
  ///
  /// @throws InvalidSettingsException with everything that is wrong
  public static Read read(CommandLine commandLine, Map<String, String> environment) {
    List<Problem> problems = new ArrayList<>();
    List<Problem> warnings = new ArrayList<>();
    Path file = file(commandLine, environment, problems);
    Given.Layer inFile =
        file == null ? Given.Layer.EMPTY : YamlFile.read(file, Schema.NODE, problems, warnings);
    Variables variables = Variables.read(environment, inFile, Schema.NODE, problems);
    Map<String, Given> values = new HashMap<>(inFile.values());
    values.putAll(variables.given().values());
    values.putAll(commandLine.values().values());
    Map<String, String> withHome = new HashMap<>(environment);
    // A system service has no such variable.
    withHome.putIfAbsent("HOME", System.getProperty("user.home"));
    Map<String, Given> expanded =
        new Expansion(new Placeholders(withHome), problems, warnings).apply(values);
    NodeSettings settings =
        new Binder(new Given.Layer(expanded, inFile.lists()), problems)
            .bind(NodeSettings.class, Schema.NODE.root(), "", NodeSettings.DEFAULT);
    if (!problems.isEmpty()) {
      // A placeholder is often the reason why a value is invalid.
      problems.addAll(warnings);
      throw new InvalidSettingsException(problems);
    }
    return new Read(
        settings, file, variables.unknown(), warnings.stream().map(Problem::toString).toList());
  }

  private static @Nullable Path file(
      CommandLine commandLine, Map<String, String> environment, List<Problem> problems) {
    if (commandLine.file() != null) {
      return commandLine.file();
    }
    String named = environment.getOrDefault(Variables.CONFIG, "");
    if (named.isEmpty()) {
      return Files.exists(FILE) ? FILE : null;
    }
    try {
      return PathText.parse(named);
    } catch (IllegalArgumentException e) {
      problems.add(
          new Problem(new Origin.Variable(Variables.CONFIG), String.valueOf(e.getMessage())));
      return null;
    }
  }
}
