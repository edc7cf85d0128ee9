package io.querator.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.settings.PathText;
import io.querator.storage.setting.ByteSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsReaderTest {
  @TempDir Path directory;

  @Test
  void givesTheDefaultsWhereNothingIsGiven() {
    assertThat(read("", Map.of())).isEqualTo(NodeSettings.DEFAULT);
  }

  @Test
  void readsValuesOfEveryKindFromTheFile() {
    NodeSettings settings =
        read(
            """
            listen: "[::1]:0"
            data: /var/lib/querator
            shutdown-timeout: 1m30s
            http: {produce-body-max: 10MB, connections-max: 1_000}
            log: {format: JSON, level: debug}
            storages:
              - name: one
                url: postgres://db/queues
                affinity: 0.5
                prepared-statements: false
                password: s3cret
            """,
            Map.of());

    assertThat(settings.listen()).isEqualTo(new HostPort("::1", 0));
    assertThat(settings.data()).isEqualTo(Path.of("/var/lib/querator"));
    assertThat(settings.shutdownTimeout()).isEqualTo(Duration.ofSeconds(90));
    assertThat(settings.http().produceBodyMax()).isEqualTo(new ByteSize(10_000_000));
    assertThat(settings.http().connectionsMax()).isEqualTo(1_000);
    assertThat(settings.log()).isEqualTo(new LogSettings(LogFormat.JSON, LogLevel.DEBUG));
    StorageSettings storage = settings.storages().getFirst();
    assertThat(storage.affinity()).isEqualTo(0.5);
    assertThat(storage.preparedStatements()).isFalse();
    assertThat(storage.password()).isEqualTo(new Secret("s3cret"));
    assertThat(storage.lanes()).isEqualTo(StorageSettings.DEFAULT.lanes());
  }

  @Test
  void prefersFlagsToTheEnvironmentAndThatToTheFile() {
    String file = "{listen: 'a:1', data: a, start-timeout: 1s, shutdown-timeout: 1s}";
    Map<String, String> environment =
        Map.of("QUERATOR_LISTEN", "b:2", "QUERATOR_DATA", "b", "QUERATOR_START_TIMEOUT", "2s");

    NodeSettings settings = read(file, environment, "--listen=c:3", "--data", "c");

    assertThat(settings.listen()).isEqualTo(new HostPort("c", 3));
    assertThat(settings.data()).isEqualTo(Path.of("c"));
    assertThat(settings.startTimeout()).isEqualTo(Duration.ofSeconds(2));
    assertThat(settings.shutdownTimeout()).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void derivesVariablesAndFlagsFromEveryKey() {
    for (String pattern : Schema.NODE.patterns()) {
      String key = pattern.replace(Schema.ANY, "3");

      assertThat(Schema.NODE.key(Variables.name(key), Variables::name)).contains(key);
      assertThat(Schema.NODE.key(CommandLine.name(key), CommandLine::name)).contains(key);
    }
  }

  @Test
  void givesNoTwoKeysTheSameVariable() {
    assertThat(Schema.NODE.patterns().stream().map(Variables::name)).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--log-format=json",
        "--log.format=json",
        "--set log.format=json",
        "--log-format json"
      })
  void knowsSeveralFormsOfFlags(String flags) {
    NodeSettings settings = read("", Map.of(), flags.split(" "));

    assertThat(settings.log().format()).isEqualTo(LogFormat.JSON);
  }

  @Test
  void takesTheStorageFromItsShortFlag() {
    NodeSettings settings = read("", Map.of(), "--storage", "postgres://db:5432/queues");

    assertThat(settings.storages())
        .singleElement()
        .satisfies(storage -> {
          assertThat(storage.name()).isEqualTo("default");
          assertThat(storage.url()).isEqualTo(new DatabaseUrl("postgres://db:5432/queues"));
        });
  }

  @Test
  void addsStoragesFromTheEnvironment() {
    String file = "storages: [{name: a, url: 'postgres://a/q'}, {name: b, url: 'postgres://b/q'}]";
    Map<String, String> environment =
        Map.of(
            "QUERATOR_STORAGES_1_AFFINITY", "3",
            "QUERATOR_STORAGES_2_NAME", "c",
            "QUERATOR_STORAGES_2_URL", "jdbc:postgresql://c/q");

    NodeSettings settings =
        read(file, environment, "--storages-3-name=d", "--storages-3-url=postgres://d/q");

    assertThat(settings.storages())
        .extracting(StorageSettings::name)
        .containsExactly("a", "b", "c", "d");
    assertThat(settings.storages())
        .extracting(StorageSettings::affinity)
        .containsExactly(1.0, 3.0, 1.0, 1.0);
  }

  @Test
  void keepsDefaultsWhereTheFileGivesNoValue() {
    assertThat(read("{listen: , data: ~, http: , storages: null, log: {level: }}", Map.of()))
        .isEqualTo(NodeSettings.DEFAULT);
    assertThat(read("# nothing\n", Map.of())).isEqualTo(NodeSettings.DEFAULT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log.level: debug\n"
            + "log.format: json\n"
            + "storages.0.url: postgres://h/d\n"
            + "queue.partition.turn-items: 7",
        "log: {level: debug}\n"
            + "log.format: json\n"
            + "storages.0: {url: 'postgres://h/d'}\n"
            + "queue: {partition.turn-items: 7}",
        "log: {format: json}\n"
            + "log.level: debug\n"
            + "storages: {0.url: 'postgres://h/d'}\n"
            + "queue.partition: {turn-items: 7}",
        "log: {format: json, level: debug}\n"
            + "storages: [{url: 'postgres://h/d'}]\n"
            + "queue: {partition: {turn-items: 7}}",
      })
  void takesKeysAsMessagesShowThem(String file) {
    NodeSettings settings = read(file, Map.of());

    assertThat(settings.log()).isEqualTo(new LogSettings(LogFormat.JSON, LogLevel.DEBUG));
    assertThat(settings.queue().partition().turnItems()).isEqualTo(7);
    assertThat(settings.storages())
        .singleElement()
        .extracting(StorageSettings::url)
        .isEqualTo(new DatabaseUrl("postgres://h/d"));
  }

  @Test
  void readsTheSameDialectAsApply() {
    String file =
        """
        x-shared: &shared {prepared_statements: Off, lanes: 2}
        storages:
          - <<: *shared
            lanes: 3
        dashboard: {hide-payloads: yes}
        """;

    assertThat(read(file, Map.of()))
        .isEqualTo(
            read(
                "storages: [{prepared-statements: false, lanes: 3}]\ndashboard.hide-payloads: true",
                Map.of()));
  }

  @Test
  void namesBothPlacesOfAKeyThatIsGivenTwice() {
    Path file = write("log: {level: debug}\nlog.level: info\n");

    assertThatThrownBy(() -> readFile(file, Map.of()))
        .hasMessage(
            "%s:2:12: the key 'log.level' is given twice, first at %s:1:14".formatted(file, file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"~/querator", "$HOME/querator", "${HOME}/querator"})
  void findsTheHomeFolderWhereNoShellDoes(String path) {
    Path expected = PathText.parse("~").resolve("querator");

    assertThat(expected).isAbsolute();
    assertThat(read("data: " + path, Map.of()).data()).isEqualTo(expected);
    assertThat(read("", Map.of("QUERATOR_DATA", path)).data()).isEqualTo(expected);
    assertThat(read("", Map.of(), "--data", path).data()).isEqualTo(expected);
    assertThat(read("cluster: {secret-file: " + "'" + path + "'}", Map.of()).cluster().secretFile())
        .isEqualTo(expected);
    assertThat(CommandLine.parse(List.of("--config=" + path)).file()).isEqualTo(expected);
  }

  @Test
  void looksUpNobodyElsesHomeFolder() {
    Map<String, String> environment = Map.of("QUERATOR_CONFIG", "~bob/q.yaml");

    assertThatThrownBy(() -> SettingsReader.read(CommandLine.parse(List.of()), environment))
        .hasMessage(
            "environment variable QUERATOR_CONFIG: '~bob/q.yaml' begins with another user's home"
                + " folder, which is not looked up; write the path in full, or ./~bob/q.yaml for a"
                + " name that begins with '~'");
  }

  @Test
  void ignoresTheVariablesOfKubernetesAndNamesOtherUnknownOnes() {
    Map<String, String> environment =
        Map.of(
            "QUERATOR_TEAM", "shop",
            "QUERATOR_DATA", "elsewhere",
            "QUERATOR_SERVICE_HOST", "10.0.0.1",
            "QUERATOR_SEED_0_SERVICE_PORT_CLUSTER", "2330",
            "QUERATOR_PORT_2319_TCP_ADDR", "10.0.0.1",
            "QUERATOR_CLUSTER_PORT", "tcp://10.0.0.1:2319");

    SettingsReader.Read read = SettingsReader.read(CommandLine.parse(List.of()), environment);

    assertThat(read.settings().data()).isEqualTo(Path.of("elsewhere"));
    assertThat(read.unknownVariables()).containsExactly("QUERATOR_TEAM");
  }

  @ParameterizedTest
  @CsvSource({
    "ACESS_MODE, keys, ACCESS_MODE",
    "LISTEM, a:1, LISTEN",
    "STORAGE_URL, postgres://u:hidden@db/app, STORAGES_0_URL",
    "DATABASE_URL, postgres://u:hidden@db/app, STORAGES_0_URL",
    "DSN, mysql://u:hidden@db/app, STORAGES_0_URL",
    "URL, postgres://u:hidden@db/app, STORAGES_0_URL"
  })
  void refusesAVariableThatIsMeantForASetting(String name, String value, String meant) {
    Map<String, String> environment = Map.of("QUERATOR_" + name, value);

    assertThatThrownBy(() -> SettingsReader.read(CommandLine.parse(List.of()), environment))
        .hasMessageContainingAll("QUERATOR_" + name, "did you mean QUERATOR_" + meant + "?")
        .hasMessageNotContaining("hidden");
  }

  @Test
  void acceptsAnyVariableThatTheFileRefersTo() throws IOException {
    Map<String, String> environment = Map.of("QUERATOR_LISTEM", "localhost:7");

    assertThat(read("listen: ${QUERATOR_LISTEM}", environment).listen())
        .isEqualTo(new HostPort("localhost", 7));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "URL",
        "ENDPOINT",
        "API_KEY",
        "CONTEXT",
        "COMMAND",
        "ITEM_ID",
        "HEADER_X",
        "TEST_URL"
      })
  void doesNotWarnAboutAVariableOfTheClients(String name) {
    Map<String, String> environment = Map.of("QUERATOR_" + name, "http://postgres:2319");

    SettingsReader.Read read = SettingsReader.read(CommandLine.parse(List.of()), environment);

    assertThat(read.unknownVariables()).isEmpty();
  }

  @Test
  void takesNoNoticeOfVariablesOfOthers() {
    Map<String, String> environment =
        Map.of(
            "QUERATOR_JAVA_OPTS", "-Xmx1g",
            "QUERATOR_DATA", "",
            "PATH", "/bin");

    SettingsReader.Read read = SettingsReader.read(CommandLine.parse(List.of()), environment);

    assertThat(read.settings()).isEqualTo(NodeSettings.DEFAULT);
    assertThat(read.unknownVariables()).isEmpty();
  }

  @Test
  void readsTheFileThatTheEnvironmentNames() throws IOException {
    Path file = Files.writeString(directory.resolve("other.yaml"), "data: elsewhere");

    SettingsReader.Read read =
        SettingsReader.read(
            CommandLine.parse(List.of()), Map.of("QUERATOR_CONFIG", file.toString()));

    assertThat(read.settings().data()).isEqualTo(Path.of("elsewhere"));
    assertThat(read.file()).isEqualTo(file);
  }

  @Test
  void readsBackWhatItShows() {
    NodeSettings settings =
        read("", Map.of(), "--storages-0-url=postgres://u@h/d", "--log-format=json", "--listen=:0");

    assertThat(read(Rendering.yaml(settings), Map.of())).isEqualTo(settings);
  }

  @Test
  void showsNoSecret() {
    NodeSettings settings =
        read(
            """
            storages:
              - {name: a, url: 'postgres://me:s3cret@h/d', password: s3cret}
              - {name: b, url: 'jdbc:postgresql://h/d?user=me&password=a;s3cret&sslpassword=s3cret'}
              - {name: c, url: 'postgres://me:s3cret@odd#@h/d'}
              - {name: d, url: 'mongodb://me:s3cret@h/?authMechanism=MONGODB-AWS;%61uthMechanismProperties=AWS_SESSION_TOKEN:s3cret'}
            """,
            Map.of());

    assertThat(settings.toString()).doesNotContain("s3cret").doesNotContain("odd");
    assertThat(Rendering.yaml(settings)).doesNotContain("s3cret").doesNotContain("odd");
    assertThat(Rendering.entries(settings))
        .containsEntry("storages.0.url", "postgres://me:********@h/d")
        .containsEntry("storages.0.password", "********")
        .containsEntry(
            "storages.1.url",
            "jdbc:postgresql://h/d?user=me&password=********&sslpassword=********");
  }

  @Test
  void showsNoPartOfAPasswordThatIsNotEncoded() {
    for (String password : new String[] {"s3cret?odd", "s3cret/odd", "12?odd=1", "a@s3cret/odd"}) {
      assertThatThrownBy(
              () -> read("storages: [{url: 'postgres://me:" + password + "@h/d'}]", Map.of()))
          .hasMessageEndingWith(
              "storages.0.url: not a valid URL; special characters in user and password must be"
                  + " percent-encoded, or give both by the settings user and password");
    }
    assertThatThrownBy(() -> read("storages: [{url: 'postgres://h/d?sslmod=x'}]", Map.of()))
        .hasMessageContaining("sets 'sslmod'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "lisen: a:1 | :1:1: unknown key 'lisen'; did you mean 'listen'?",
        "http: {produce-body: 1MB} | :1:8: unknown key 'http.produce-body'; did you mean"
            + " 'http.produce-body-max'?",
        "http: {lanes: 3} | :1:8: unknown key 'http.lanes'; did you mean 'storages.0.lanes'?",
        "zzzzzzzz: 1 | :1:1: unknown key 'zzzzzzzz'",
        "{data: a, data: b} | :1:11: the key 'data' is given twice",
        "data: [a] | :1:7: expected a value of 'data', found a list",
        "http: 3 | :1:7: expected keys below 'http', found a value",
        "[a] | :1:1: expected keys, found a list",
        "storages: {url: a} | :1:11: expected a list below 'storages', found keys",
        "storages: [a] | :1:12: expected keys below 'storages.0', found a value",
        "listen: 2319 | :1:9: listen: '2319' is not an address such as 127.0.0.1:2319, [::1]:2319"
            + " or :2319",
        "listen: a:70000 | :1:9: listen: a port is 0 to 65535, not 70000",
        "log: {level: loud} | :1:14: log.level: must be one of error, warn, info, debug, trace, not"
            + " 'loud'",
        "start-timeout: 5 | :1:16: start-timeout: '5' is not a duration such as 500ms, 10s, 1m30s"
            + " or 2h",
        "start-timeout: 2h | :1:16: start-timeout: must be 1s to 1h, not 2h0m0s",
        "http: {body-memory: 3XB} | :1:21: http.body-memory: '3XB' is not a size such as 500kB,"
            + " 5MB, 64MiB or 1GiB",
        "http: {produce-body-max: 1GB} | :1:26: http.produce-body-max: must be 1kB to 256MB, not"
            + " 1GB",
        "http: {connections-max: many} | :1:25: http.connections-max: 'many' is not a whole number"
            + " below 2^31",
        "metrics: {queues-max: -1} | :1:23: metrics.queues-max: must be 0 to 100000, not -1",
        "traces: {endpoint: 'a:4318'} | :1:20: traces.endpoint: must be a URL such as http://localhost:4318, without a password, a query or /v1/traces",
        "storages: [{affinity: x}] | :1:23: storages.0.affinity: 'x' is not a number",
        "storages: [{affinity: -1}] | :1:23: storages.0.affinity: must be 0.0 to 1000.0, not -1.0",
        "storages: [{affinity: 0}] | :1:23: storages: one storage at least must have an affinity"
            + " above 0",
        "storages: [{url: memory}, {name: b}] | :1:18: storages: 'memory' is for tests with one node: leave out cluster.seeds and all other storages",
        "storages: [{prepared-statements: ok}] | :1:34: storages.0.prepared-statements: must be"
            + " true or false, not 'ok'",
        "storages: [{url: 'oracle://secret'}] | :1:18: storages.0.url: expected 'embedded' or a URL"
            + " that begins with postgres://, postgresql://, jdbc:postgresql://, mysql://,"
            + " mariadb://, mongodb://, mongodb+srv://",
        "storages: [{url: 'mysql://h/d', schema: e}] | :1:18: storages.0.url: the url names the"
            + " database 'd' and schema is 'e'; on MySQL and MariaDB these are one: leave one out",
        "storages: [{url: 'mariadb://h/d?useSLL=true'}] | :1:18: storages.0.url: the url of the"
            + " database sets 'useSLL', which is unknown; did you mean 'useSSL'?",
        "storages: [{url: 'postgres://h/d?target_session_attr=any'}] | :1:18: storages.0.url: the"
            + " url of the database sets 'target_session_attr', which is unknown; did you mean"
            + " 'target_session_attrs'?",
        "storages: [{url: 'mongodb://h/d?w=0'}] | :1:18: storages.0.url: the url of the database"
            + " may not set 'w' so: what is acknowledged must be in the journals of a majority of"
            + " the members",
        "storages: [{name: a b}] | :1:19: storages.0.name: must be 1 to 64 letters, digits, '_' and"
            + " '-', not 'a b'",
        "storages: [{name: a}, {name: b}] | :1:19: storages: only one storage can be the embedded"
            + " database; is a url missing?",
        "storages: [{name: a}, {name: a}] | :1:19: storages: two storages have the name 'a'; names"
            + " must differ",
        "storages: [] | settings: storages: must be 1 to 64 storages, not 0",
        "storages: [{user: me}] | :1:19: storages.0.user: the embedded database takes no user and"
            + " no password; is the url missing?",
        "queue: {partition: {window-items: 1000}} | settings: queue.partition.refill-items: must"
            + " not exceed window-items (1000), not 5000",
        "storages.*.url: a | :1:1: unknown key 'storages.*.url'; did you mean 'storages.0.url'?",
        "log-level: info | :1:1: unknown key 'log-level'; did you mean 'log.level'?",
        "htp: {calls-max: 10} | :1:1: unknown key 'htp'; did you mean 'http'?",
        "queue: {partition: {turn-itms: 1}} | :1:21: unknown key 'queue.partition.turn-itms'; did"
            + " you mean 'queue.partition.turn-items'?",
        "listen: “a:1” | :1:9: the value of 'listen' is in quotes that YAML does not know; line 1"
            + " holds typographic quotes: type ' or \" instead, or none",
        "log:\u00a0info | :1:1: expected keys, found a value; line 1 holds a no-break space, as"
            + " copied from a page: type a plain one",
        "a: b: c | :1:5: is not valid YAML: mapping values are not allowed here",
        "a: [b | :1:6: is not valid YAML: while parsing a flow sequence expected ',' or ']', but"
            + " got <stream end>",
      })
  void saysWhatIsWrongAndWhere(String text, String message) {
    Path file = write(text.strip());
    String expected = message.strip().startsWith(":") ? file + message.strip() : message.strip();

    assertThatThrownBy(() -> readFile(file, Map.of()))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessage(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "QUERATOR_STORAGES_3_URL | postgres://h/d | 'storages.3.url' leaves a gap: the next of"
            + " 'storages' is number 1",
        "QUERATOR_LOG_LEVEL | x | log.level: must be one of error, warn, info, debug, trace, not"
            + " 'x'",
      })
  void namesTheVariableThatIsWrong(String name, String value, String message) {
    assertThatThrownBy(() -> read("", Map.of(name, value)))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessage("environment variable " + name + ": " + message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "--lisen=a:1 | flag --lisen: is unknown; did you mean --listen?",
        "--storag | flag --storag: is unknown; did you mean --storage?",
        "--listen | flag --listen: needs a value",
        "listen | flag listen: is no flag; see --help",
        "-x | flag -x: is no flag; see --help",
        "--listen=a:1 --listen=b:2 | flag --listen: 'listen' is given twice",
        "--storage=postgres://a/b --set storages.0.url=postgres://c/d | flag --set storages.0.url:"
            + " 'storages.0.url' is given twice",
        "--set listen | flag --set: needs key=value, not 'listen'",
        "--set lisen=a | flag --set lisen: there is no such key; did you mean listen?",
        "--config a --config b | flag --config: is given twice",
        "--log-level=x | flag --log-level: log.level: must be one of error, warn, info, debug,"
            + " trace, not 'x'",
      })
  void namesTheFlagThatIsWrong(String flags, String message) {
    assertThatThrownBy(() -> read("", Map.of(), flags.split(" ")))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessage(message);
  }

  @Test
  void tellsEverythingThatIsWrong() {
    Path file = write("{lisen: a, log: {level: x}}");

    assertThatThrownBy(() -> readFile(file, Map.of("QUERATOR_LISTEN", "1"), "--data=~bob"))
        .hasMessageContaining("unknown key 'lisen'")
        .hasMessageContaining("log.level: must be one of")
        .hasMessageContaining("QUERATOR_LISTEN: listen: '1' is not an address")
        .hasMessageContaining("--data: data: '~bob' begins with another user's home folder");
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8, '', '\n'",
    "UTF-8, \uFEFF, '\r\n'",
    "UTF-16LE, \uFEFF, '\r\n'",
    "UTF-16BE, \uFEFF, '\n'",
    "UTF-32LE, \uFEFF, '\n'",
  })
  void readsAFileAsEditorsSaveIt(String charset, String mark, String newline) throws IOException {
    String text = mark + "---\nlog:\n  level: debug # für später\n\t\ndata: bücher\n...\n---\n";
    Path file = directory.resolve("querator.yaml");
    Files.writeString(file, text.replace("\n", newline), Charset.forName(charset));

    NodeSettings settings = readFile(file, Map.of());

    assertThat(settings.log().level()).isEqualTo(LogLevel.DEBUG);
    assertThat(settings.data()).isEqualTo(Path.of("bücher"));
  }

  @ParameterizedTest
  @CsvSource({"UTF-16LE", "UTF-16BE"})
  void refusesUtf16WithoutAByteOrderMark(Charset charset) throws IOException {
    Path file = Files.writeString(directory.resolve("querator.yaml"), "data: a\n", charset);

    assertThatThrownBy(() -> readFile(file, Map.of()))
        .hasMessage(file + ":1:1: is not text in UTF-8: save it in that encoding");
  }

  @Test
  void saysWhatToChangeInAFileThatIsNoYaml() throws IOException {
    Path latin =
        Files.writeString(
            directory.resolve("latin.yaml"), "name: a\ndata: bücher", StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> readFile(latin, Map.of()))
        .hasMessage(latin + ":2:1: is not text in UTF-8: save it in that encoding");
    assertThatThrownBy(() -> read("log:\n\tlevel: debug", Map.of()))
        .hasMessageContaining(":2:1: is not valid YAML")
        .hasMessageEndingWith("line 2 is indented with a tab: use spaces");
    assertThatThrownBy(() -> read("data:\u00a0a\nname: b", Map.of()))
        .hasMessageEndingWith(
            "line 1 holds a no-break space, as copied from a page: type a plain one");
    assertThatThrownBy(() -> read("data:\u00a0a\nname: ${NAME}", Map.of()))
        .hasMessageContaining("line 1 holds a no-break space");
    assertThatThrownBy(() -> read("data: a\n---\ndata: b", Map.of()))
        .hasMessageEndingWith(
            ":3:1: begins a second document; settings are one: remove the '---' above");
  }

  @Test
  void saysWhyAFileCannotBeRead() throws IOException {
    Path missing = directory.resolve("missing.yaml");
    Path binary = Files.write(directory.resolve("binary.yaml"), new byte[] {(byte) 0xff, 0});
    Path large = Files.write(directory.resolve("large.yaml"), new byte[(1 << 20) + 1]);

    assertThatThrownBy(() -> readFile(missing, Map.of()))
        .hasMessageEndingWith("there is no such file");
    assertThatThrownBy(() -> readFile(binary, Map.of()))
        .hasMessageContaining("is not text in UTF-8");
    assertThatThrownBy(() -> readFile(large, Map.of()))
        .hasMessageEndingWith("is larger than 1 MiB");
    assertThatThrownBy(() -> readFile(directory, Map.of()))
        .isInstanceOf(InvalidSettingsException.class);
  }

  @Test
  void isNotSlowedDownByAliases() {
    Path file = write("a: &a [x]\nb: &b [*a, *a]\nc: [*b, *b]\n");

    assertThatThrownBy(() -> readFile(file, Map.of())).hasMessageContaining("unknown key 'a'");
  }

  private NodeSettings read(String file, Map<String, String> environment, String... flags) {
    return readFile(write(file), environment, flags);
  }

  private static NodeSettings readFile(
      Path file, Map<String, String> environment, String... flags) {
    CommandLine given = CommandLine.parse(List.of(flags));
    CommandLine commandLine =
        given.file() == null ? new CommandLine(given.request(), file, given.values()) : given;
    return SettingsReader.read(commandLine, environment).settings();
  }

  private Path write(String text) {
    try {
      return Files.writeString(directory.resolve("querator.yaml"), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
