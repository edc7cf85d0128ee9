package io.querator.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.querator.logs.ServerLogs;
import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Types the commands of a page that a test has claimed, from top to bottom, as a reader does. A
/// command that keeps running, such as a node, runs in the background as if in a second terminal.
///
/// A test changes only what belongs to the reader's machine: ports, hosts, paths and names of
/// containers. Used by one thread.
final class Walkthrough implements AutoCloseable {
  static final String LAUNCHER =
      """
      #!/bin/sh
      . "$ROOT/bin/run-java"
      run_java "$JAVA_HOME" "$ROOT/node/target/querator.jar" querator "$@"
      """;

  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

  private static final String READY = "Node: ready";

  private static final Pattern NODE =
      Pattern.compile("(?s)(.*\\\\\n +)?\\./querator( --(?!check-config|help|version).*| +#.*)?");

  /// Other commands that keep running.
  private static final Pattern SERVER =
      Pattern.compile(
          "(\\./querator (demo|cluster)( --port 0)?$|querator forward |uvicorn |python -m querator "
              + "|python -m django querator_worker |java -jar |node \\S+/(main|serve)\\.js)");

  private record Job(ProcessHandle process, Path log) {
    String output() {
      return log.toFile().exists() ? contentOf(log.toFile(), UTF_8) : "";
    }
  }

  private final Shell shell;
  private final Path directory;
  private final String address = "localhost:" + TestPorts.reserve();
  private final Deque<PrintedCommand> remaining;
  private final Map<String, String> replacements = new LinkedHashMap<>();
  private final List<Job> nodes = new ArrayList<>();
  private final List<Job> servers = new ArrayList<>();
  private int jobCount;

  /// Starts in `directory`, where `./querator` and `querator` run the last build. A node listens on
  /// a free port, which replaces `localhost:2319`.
  Walkthrough(Class<?> test, String page, Path directory) throws IOException {
    this(claimed(test, page), directory);
  }

  /// Runs only `commands`, such as those of one section.
  Walkthrough(List<PrintedCommand> commands, Path directory) throws IOException {
    this.directory = directory;
    remaining = new ArrayDeque<>(commands);
    Files.writeString(directory.resolve("querator"), LAUNCHER);
    Files.writeString(directory.resolve(".curlrc"), "fail-with-body\n");
    shell = new Shell(directory);
    shell.registerLog("PostgreSQL", "data/postgres/log");
    shell.run(
        "chmod +x querator",
        "export PATH=\"$PWD:$JAVA_HOME/bin:$PATH\"",
        "export QUERATOR_LISTEN=%1$s QUERATOR_URL=http://%1$s".formatted(address));
    replace("localhost:2319", address);
  }

  private static List<PrintedCommand> claimed(Class<?> test, String page) throws IOException {
    List<PrintedCommand> commands = Claim.commands(test, page);
    assertThat(commands).as("the commands of %s on %s", test.getSimpleName(), page).isNotEmpty();
    return commands;
  }

  Shell shell() {
    return shell;
  }

  /// The host and port of the node.
  String address() {
    return address;
  }

  /// Replaces text in the commands that follow, and in their expected output.
  Walkthrough replace(String printed, String actual) {
    replacements.put(printed, actual);
    return this;
  }

  /// Changes into the directory's clone of the last commit, and makes it if there is none. That is
  /// for commands that build or change the checkout.
  Walkthrough enterClone() {
    shell.run(
        "[ -d clone ] || git clone -q \"file://$ROOT\" clone",
        "cd clone",
        "unset QUERATOR_JAVA_OPTS");
    return this;
  }

  /// Makes the nodes that start from now on require an API key, and gives the reader that key.
  Walkthrough requireAKey() {
    shell.run(
        "echo " + Release.ADMIN_KEY + " >prod.key",
        "export QUERATOR_API_KEY=$(cat prod.key) QUERATOR_ACCESS_ADMIN_KEY=$(cat prod.key)");
    return this;
  }

  /// Starts the node that a page takes for granted, with its items in memory.
  Walkthrough startNode() {
    shell.assumeInstalled("curl", "jq");
    startNode(directory.resolve("querator") + " --storage memory");
    return this;
  }

  /// Starts one more node, and waits until it is ready.
  void startNode(String command) {
    launchNode(command);
    awaitNodes();
  }

  /// Starts one more node, without waiting for it.
  void launchNode(String command) {
    nodes.add(start(command));
  }

  void awaitNodes() {
    for (Job node : nodes) {
      shell.eventually(() ->
          assertThat(node.output().contains(READY) || !node.process().isAlive())
              .as(node::output)
              .isTrue());
      assertThat(node.output()).contains(READY);
    }
  }

  /// Removes the next command from the page, for a test that has to run it in a special way.
  ///
  /// @return the command, with the replacements
  String take() {
    return replaced(remaining.removeFirst().text());
  }

  /// The next command, as it is printed.
  String peek() {
    return remaining.getFirst().text();
  }

  /// Types the commands up to and including the next one that starts with `start`.
  ///
  /// @return what that command printed
  String typeThrough(String start) {
    while (!peek().startsWith(start)) {
      typeNext();
    }
    typeNext();
    return shell.output();
  }

  void typeRest() {
    while (!remaining.isEmpty()) {
      typeNext();
    }
  }

  /// Also copies each command and its output to the test's output, for commands that measure.
  void typeRestAndPrint() {
    while (!remaining.isEmpty()) {
      System.out.println("$ " + peek());
      typeNext();
      System.out.println(shell.output());
    }
  }

  void typeNext() {
    String output = replaced(remaining.getFirst().output());
    String command = take();
    // Unless the page shows the response, an error response must make a printed curl fail. Scripts
    // that call curl handle the responses themselves.
    boolean strictCurl = command.contains("curl ") && output.isEmpty();
    shell.run(strictCurl ? "export CURL_HOME='" + directory + "'" : "unset CURL_HOME");
    if (NODE.matcher(command).matches()) {
      stopNodes();
      startNode(command);
    } else if (SERVER.matcher(command).lookingAt()) {
      servers.add(start(command));
    } else if (command.matches(".* &( +#.*)?")) {
      servers.add(start(command.replaceFirst(" &( +#.*)?$", "")));
    } else if (command.startsWith("curl ") && !servers.isEmpty()) {
      // The server may still be starting.
      shell.repeat(command);
    } else {
      Transcript.check(command, output, shell);
    }
  }

  private String replaced(String printed) {
    String text = printed;
    for (Map.Entry<String, String> replacement : replacements.entrySet()) {
      text = text.replace(replacement.getKey(), replacement.getValue());
    }
    return text;
  }

  private Job start(String command) {
    Path log = directory.resolve("job-" + jobCount++ + ".log");
    ServerLogs.file(command.lines().findFirst().orElseThrow(), log);
    String pid = shell.run("(" + command + "\n) >'" + log + "' 2>&1 & echo $!");
    return new Job(ProcessHandle.of(Long.parseLong(pid)).orElseThrow(), log);
  }

  /// Waits until a command in the background, other than a node, has printed `text`.
  ///
  /// @return all that these commands have printed
  String awaitOutput(String text) {
    shell.eventually(() -> assertThat(serverOutput()).contains(text));
    return serverOutput();
  }

  private String serverOutput() {
    return servers.stream().map(Job::output).collect(joining("\n"));
  }

  /// Stops the commands in the background, other than nodes.
  void stopServers() {
    stop(servers);
  }

  void stopNodes() {
    stop(nodes);
  }

  /// Signals only the programs that were typed, which stop their own child processes.
  private void stop(List<Job> jobs) {
    List<ProcessHandle> programs = jobs.stream().flatMap(job -> programs(job.process())).toList();
    programs.forEach(ProcessHandle::destroy);
    await()
        .pollInSameThread()
        .atMost(STOP_TIMEOUT)
        .until(() -> {
          shell.run("jobs >/dev/null"); // The shell collects its exited children.
          return programs.stream().noneMatch(ProcessHandle::isAlive);
        });
    jobs.clear();
  }

  private static Stream<ProcessHandle> programs(ProcessHandle job) {
    return job.info().command().orElse("").matches(".*/\\w*sh") ? job.children() : Stream.of(job);
  }

  /// @throws AssertionError if the test has left out commands that it claims
  @Override
  public void close() throws IOException {
    try (shell) {
      stopServers();
      stopNodes();
    }
    assertThat(remaining).as("commands that were not run").isEmpty();
  }
}
