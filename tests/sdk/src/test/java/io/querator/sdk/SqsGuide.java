package io.querator.sdk;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the commands of the SQS guide against one endpoint, in a copy of `examples/sqs`.
///
/// To keep clients from contacting AWS, the caller's `AWS_` variables and configuration files are
/// hidden, every service has the node as its endpoint, and the instance metadata service is off.
/// Before you add a client, check in its source that it honours these variables.
///
/// @param name starts the names of the log files
/// @param credentials the environment variables with the access key id and the secret access key
record SqsGuide(String name, Path directory, URI endpoint, Map<String, String> credentials) {
  static final String ADMIN_KEY = "qtr-admin-" + "0123456789abcdef".repeat(4);
  static final Map<String, String> DUMMY_CREDENTIALS =
      Map.of("AWS_ACCESS_KEY_ID", "dummy", "AWS_SECRET_ACCESS_KEY", "dummy");

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String PRINTED_ENDPOINT = "http://localhost:2319";
  private static final String PROMPT = "$ ";

  /// The virtual environment borrows the SDK's pip, which saves installing pip for every test. The
  /// variable `constraints` names the file that pins all versions.
  private static final String PRELUDE =
      """
      constraints=sqs
      pip() {
        [ -d "$VENV" ] || python3 -m venv --without-pip "$VENV"
        "$ROOT/sdk/python/.venv/bin/pip" --python "$VENV" "$@" --no-compile \\
          --constraint "$ROOT/sdk/python/constraints/$constraints.txt"
      }
      PATH=$VENV/bin:$JAVA_HOME/bin:$PATH
      """;

  /// Stops a client that ignores its endpoint. Python and curl send requests for other hosts to the
  /// node as their proxy, which forwards nothing. Java and Node.js cannot resolve host names.
  private static final String LOOPBACK_ONLY =
      """
      export http_proxy="$AWS_ENDPOINT_URL" https_proxy="$AWS_ENDPOINT_URL" no_proxy=127.0.0.1
      export HTTP_PROXY="$http_proxy" HTTPS_PROXY="$https_proxy" NO_PROXY="$no_proxy"
      export JDK_JAVA_OPTIONS="$JDK_JAVA_OPTIONS -Djdk.net.hosts.file=/dev/null"
      echo 'require("dns").lookup = (host) => { throw new Error("not loopback: " + host); };' >no-dns.cjs
      export NODE_OPTIONS="--require $PWD/no-dns.cjs"
      """;

  /// The code blocks under one heading.
  ///
  /// @param setup the commands of the `sh` blocks
  /// @param commands the commands of the `console` blocks
  /// @param output the other lines of the `console` blocks, without a leading `…`
  record Recipe(String setup, String commands, List<String> output) {
    static Recipe of(String heading) throws IOException {
      return on("docs/guides/sqs.md", heading);
    }

    static Recipe on(String page, String heading) throws IOException {
      Matcher section =
          Pattern.compile("(?s)## " + Pattern.quote(heading) + "\n(.*?)\n##")
              .matcher(Files.readString(ROOT.resolve(page)));
      assertThat(section.find()).as("%s in %s", heading, page).isTrue();
      List<String> session = lines(section.group(1), "console").toList();
      return new Recipe(
          lines(section.group(1), "sh").collect(joining("\n")),
          session.stream()
              .filter(Recipe::isCommand)
              .map(line -> line.substring(PROMPT.length()))
              .collect(joining("\n")),
          session.stream()
              .filter(line -> !isCommand(line))
              .map(line -> line.replaceFirst("^…", ""))
              .toList());
    }

    private static Stream<String> lines(String section, String language) {
      return Pattern.compile("(?s)```" + language + "\n(.*?)```")
          .matcher(section)
          .results()
          .flatMap(block -> block.group(1).lines());
    }

    /// A command continues in lines that are indented by four spaces.
    private static boolean isCommand(String line) {
      return line.startsWith(PROMPT) || line.startsWith("    ");
    }
  }

  /// Creates an API key as the guide does, on a node that has [#ADMIN_KEY].
  ///
  /// @return the credentials for that key
  static Map<String, String> createCredentials(String name, Path directory, URI endpoint)
      throws IOException, InterruptedException {
    Nodes.command(directory);
    String script =
        "export QUERATOR_URL=%s QUERATOR_API_KEY=%s XDG_CONFIG_HOME=\"$PWD\"\n%s\nenv | grep '^AWS_.*ACCESS_KEY'"
            .formatted(endpoint, ADMIN_KEY, Recipe.of("Use API keys").setup());
    Map<String, String> credentials =
        new SqsGuide(name, directory, endpoint, DUMMY_CREDENTIALS)
            .start("credentials", script)
            .finish()
            .lines()
            .filter(line -> line.startsWith("AWS_"))
            .map(line -> line.split("=", 2))
            .collect(toMap(pair -> pair[0], pair -> pair[1]));
    assertThat(credentials).hasSize(2).doesNotContainValue("dummy");
    return credentials;
  }

  /// Copies the examples, and runs commands that install their dependencies. Skips the test if the
  /// commands need a language that is missing.
  void install(String commands) throws IOException, InterruptedException {
    if (commands.contains("pip ")) {
      Toolchain.PYTHON.file(".venv");
    }
    if (commands.contains("npm ")) {
      Toolchain.TYPESCRIPT.assumePresent();
    }
    String copy =
        "(cd \"$ROOT\" && tar cf - --exclude=node_modules --exclude=target examples/sqs) | tar xf -\n";
    shell("install", copy + commands).finish();
  }

  /// Starts commands that use the node.
  ///
  /// @param step ends the name of the log file
  Terminal start(String step, String commands) throws IOException {
    assertThat(commands)
        .as("AWS CLI 1 ignores the endpoint in the environment")
        .doesNotContainPattern(
            "(?<!querator keys )\\baws (?!--endpoint-url " + PRINTED_ENDPOINT + " )");
    return shell(step, LOOPBACK_ONLY + commands.replace(PRINTED_ENDPOINT, endpoint.toString()));
  }

  private Terminal shell(String step, String commands) throws IOException {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-ec", PRELUDE + commands).directory(directory.toFile());
    shell.environment().keySet().removeIf(key -> key.matches("(AWS|CELERY|QUERATOR)_.*"));
    // With cached bytecode, only the first Python process has to compile its libraries.
    shell.environment().remove("PYTHONDONTWRITEBYTECODE");
    shell.environment().putAll(environment());
    return new Terminal("sqs-" + name + "-" + step, shell);
  }

  private Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(credentials);
    environment.put("AWS_ENDPOINT_URL", endpoint.toString());
    environment.put("AWS_ENDPOINT_URL_SQS", endpoint.toString());
    environment.put("AWS_REGION", "us-east-1");
    environment.put("AWS_DEFAULT_REGION", "us-east-1");
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("AWS_CONFIG_FILE", directory.resolve("absent").toString());
    environment.put("AWS_SHARED_CREDENTIALS_FILE", directory.resolve("absent").toString());
    environment.put("npm_config_audit", "false");
    environment.put("npm_config_update_notifier", "false");
    environment.put("ROOT", ROOT.toString());
    environment.put("VENV", directory.resolve("venv").toString());
    environment.put("PYTHONUNBUFFERED", "1");
    environment.put("PYTHONUTF8", "1");
    return Nodes.withJava(environment);
  }
}
