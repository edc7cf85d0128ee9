package io.querator.cli.process;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node in a process of its own. Safe for use by many threads.
public final class ChildNode {
  private static final String MAIN = "io.querator.node.Main";
  private static final String VARIABLE = "QUERATOR_";
  private static final int LINES_KEPT = 15;

  /// More than an idle JVM uses while [#awaitReady] waits for progress.
  private static final Duration PROGRESS_CPU_TIME = Duration.ofSeconds(2);

  private static final int PORT_MIN = 10_000;
  private static final int PORT_MAX = 20_000;

  /// Matches options for class archives (CDS or AOT). A JVM does not start with two archives.
  private static final Pattern FILE_OF_CLASSES =
      Pattern.compile("-Xshare|AOT|SharedArchive|ClassList|ArchiveClasses");

  /// The same options as in `bin/run-java`, which explains them.
  private static final List<String> WITH_CACHE =
      List.of(
          "-Xlog:cds*=off",
          "-Xlog:aot*=off",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:Tier0ProfileDelayFactor=1",
          "-XX:Tier2ProfileDelayFactor=1");

  /// The environment variables from which a JVM reads further options.
  private static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Process process;
  private final Consumer<String> log;
  private final CompletableFuture<Integer> port = new CompletableFuture<>();
  private final AtomicLong linesPrinted = new AtomicLong();

  /// The last lines that the node has printed. Guarded by its own monitor.
  private final Deque<String> output = new ArrayDeque<>();

  private ChildNode(Process process, Consumer<String> log) {
    this.process = process;
    this.log = log;
    // Reading from a pipe would block the carrier of a virtual thread.
    Thread.ofPlatform().daemon().name("output-" + process.pid()).start(this::read);
  }

  /// Starts the same program as this one.
  ///
  /// See [#start(Path, List, List, List, Map, Consumer)].
  public static ChildNode start(Path directory, List<String> jvm, Map<String, String> settings)
      throws IOException {
    return start(
        directory,
        List.of(),
        program(System.getProperty("java.class.path")),
        jvm,
        settings,
        _ -> {});
  }

  /// @param directory the working directory
  /// @param prefix a wrapper command that executes the rest of the command line in its own place
  /// @param program the arguments that select the program, such as `-jar` and a file
  /// @param jvm the JVM options
  /// @param settings environment variables; this process's own settings are not inherited
  /// @param log receives each line of output, on a separate thread
  public static ChildNode start(
      Path directory,
      List<String> prefix,
      List<String> program,
      List<String> jvm,
      Map<String, String> settings,
      Consumer<String> log)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--sun-misc-unsafe-memory-access=allow");
    if (program.getFirst().equals("-jar")
        && jvm.stream().noneMatch(FILE_OF_CLASSES.asPredicate())) {
      command.addAll(cache(Path.of(program.getLast())));
    }
    String given = environmentOptions() + " " + String.join(" ", jvm);
    command.addAll(JvmTuning.options(given, JvmTuning.HUGE_PAGE_SETTINGS));
    command.addAll(jvm);
    command.addAll(program);
    command.addAll(List.of("server", "--log-format=json"));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith(VARIABLE));
    builder.environment().putAll(settings);
    return new ChildNode(builder.redirectErrorStream(true).start(), log);
  }

  /// Finds a free loopback port for a node whose address must be known in advance and survive
  /// restarts. It is below the ephemeral range, so outgoing connections will not take it.
  public static int freePort() throws IOException {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (BindException e) {
        // The port is in use.
        continue;
      }
    }
  }

  /// The environment variable of a setting.
  ///
  /// @param key such as `cluster.seeds`
  public static String variable(String key) {
    return VARIABLE + key.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
  }

  /// Returns the JVM options for using the jar's ahead-of-time cache, if there is one. If the cache
  /// does not match, the JVM silently loads all classes from the jar.
  public static List<String> cache(Path jar) {
    Path cache = jar.resolveSibling(jar.getFileName().toString().replace(".jar", ".aot"));
    boolean hasOther = FILE_OF_CLASSES.matcher(environmentOptions()).find();
    return Files.exists(cache) && !hasOther
        ? Stream.concat(Stream.of("-XX:AOTCache=" + cache), WITH_CACHE.stream()).toList()
        : List.of();
  }

  private static String environmentOptions() {
    return OPTION_VARIABLES.stream()
        .map(name -> System.getenv().getOrDefault(name, ""))
        .collect(Collectors.joining(" "));
  }

  private static List<String> program(String classPath) {
    List<String> absolute = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      absolute.add(Path.of(entry).toAbsolutePath().toString());
    }
    return absolute.size() == 1 && absolute.getFirst().endsWith(".jar")
        ? List.of("-jar", absolute.getFirst())
        : List.of("-cp", String.join(File.pathSeparator, absolute), MAIN);
  }

  private void read() {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        take(line);
      }
      port.completeExceptionally(
          new IOException("the process exited; the end of its log:\n" + output()));
    } catch (IOException e) {
      port.completeExceptionally(e);
    }
  }

  private void take(String line) {
    linesPrinted.incrementAndGet();
    log.accept(line);
    synchronized (output) {
      output.addLast(line);
      if (output.size() > LINES_KEPT) {
        output.removeFirst();
      }
    }
    try {
      JsonNode entry = JSON.readTree(line);
      if (entry.path("message").asText().equals("ready")) {
        port.complete(entry.path("port").asInt());
      }
    } catch (JsonProcessingException e) {
      // The line is not a JSON log entry. It is still kept in the output.
    }
  }

  /// The last lines that the node has printed, shortened for people to read.
  public String output() {
    synchronized (output) {
      return output.stream().map(LogLine::readable).collect(Collectors.joining("\n"));
    }
  }

  /// Waits until the node is ready, for as long as it makes progress. A node that cannot start ends
  /// by itself after its `start-timeout`.
  ///
  /// @param patience the wait ends after a period of this length in which the node printed nothing
  ///   and used almost no processor time
  /// @throws IOException if the node does not become ready; the message ends with its last lines
  public void awaitReady(Duration patience) throws IOException, InterruptedException {
    while (true) {
      long linesBefore = linesPrinted.get();
      Duration cpuBefore = cpuTime();
      try {
        port.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException e) {
        boolean computed = cpuTime().minus(cpuBefore).compareTo(PROGRESS_CPU_TIME) >= 0;
        if (linesPrinted.get() == linesBefore && !computed) {
          throw new IOException(
              "it is not ready, and made no progress for %d s:\n%s"
                  .formatted(patience.toSeconds(), output()),
              e);
        }
      } catch (ExecutionException e) {
        throw new IOException(requireNonNull(e.getCause()).getMessage(), e);
      }
    }
  }

  private Duration cpuTime() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /// Returns the URL of the API. Blocks until the node is ready.
  public URI uri() {
    return URI.create("http://127.0.0.1:" + port.join());
  }

  /// Returns the URL of the API, or empty if the node has not become ready.
  public Optional<URI> readyUri() {
    return port.isDone() && !port.isCompletedExceptionally()
        ? Optional.of(uri())
        : Optional.empty();
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /// Sends a signal, such as `STOP`.
  public void signal(String name) throws IOException, InterruptedException {
    int status = new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start().waitFor();
    if (status != 0) {
      throw new IOException("kill -" + name + " " + pid() + " ended with " + status);
    }
  }

  /// Sends SIGTERM, and kills the node if it has not exited within `patience`.
  public void stop(Duration patience) {
    // Process.destroy would also close the pipe, so the node would lose the rest of its log.
    process.toHandle().destroy();
    try {
      if (!process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
        kill();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  /// Sends SIGKILL, and waits for the process to exit.
  public void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
