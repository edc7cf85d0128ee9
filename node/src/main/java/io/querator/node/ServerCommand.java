package io.querator.node;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.querator.cli.connection.LocalNode;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.StopSignals;
import io.querator.node.config.CommandLine;
import io.querator.node.config.DatabaseUrl;
import io.querator.node.config.InvalidSettingsException;
import io.querator.node.config.LogFormat;
import io.querator.node.config.NodeSettings;
import io.querator.node.config.Rendering;
import io.querator.node.config.SettingsReader;
import io.querator.node.log.Logging;
import io.querator.node.log.StandardStreams;
import io.querator.node.memory.UnusedMemory;
import io.querator.service.finding.Finding;
import io.querator.storage.outbox.OutboxName;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `querator server`: runs a node until it is asked to stop.
final class ServerCommand {
  /// How long a node keeps its extra carriers after it is ready. It gets its partitions in this
  /// time.
  private static final int COLD_SECONDS = 12;

  private ServerCommand() {}

  static int run(List<String> arguments) throws InterruptedException {
    try {
      CommandLine commandLine = CommandLine.parse(arguments);
      return switch (commandLine.request()) {
        case HELP -> print(Help.text());
        case VERSION -> print("querator " + NodeVersion.text());
        case CHECK -> check(read(commandLine));
        case RUN -> serve(read(commandLine));
      };
    } catch (InvalidSettingsException e) {
      e.lines().forEach(line -> System.err.println("querator: " + line));
      return ExitStatus.USAGE;
    }
  }

  /// The logger is created lazily, so that `--help` does not wait for logging to initialize.
  private static Logger log() {
    return LoggerFactory.getLogger(ServerCommand.class);
  }

  private static int print(String text) {
    System.out.println(text);
    return ExitStatus.OK;
  }

  private static void warn(String warning) {
    System.err.println("querator: warning: " + warning);
  }

  private static int check(SettingsReader.Read read) {
    read.warnings().forEach(ServerCommand::warn);
    if (!read.unknownVariables().isEmpty()) {
      warn(
          "environment variables that stand for no setting: "
              + String.join(", ", read.unknownVariables()));
    }
    try {
      AccessStart.checkMode(read.settings());
      if (read.settings().apply() != null) {
        new StartupDefinitions(read.settings().apply()).warnings().forEach(ServerCommand::warn);
      }
    } catch (StartException e) {
      System.err.println("querator: " + e.getMessage());
      return ExitStatus.USAGE;
    }
    return print(Rendering.yaml(read.settings()).stripTrailing());
  }

  private static SettingsReader.Read read(CommandLine commandLine) {
    return SettingsReader.read(commandLine, System.getenv());
  }

  private static int serve(SettingsReader.Read read) throws InterruptedException {
    NodeSettings settings = read.settings();
    StandardStreams.install();
    Logging.apply(settings.log());
    SettingsLog.write(read, Main.shell().terminal());
    StopSignals signals = StopSignals.install(StandardStreams::flush);
    Node node;
    try {
      node = new Node(settings);
    } catch (StartException e) {
      tell(e, settings.log().format());
      return ExitStatus.FAILED;
    }
    List<Finding> findings = read.warnings().stream().map(ServerCommand::finding).toList();
    node.findings().add(() -> findings);
    CompletableFuture<Void> started = new CompletableFuture<>();
    if (settings.cluster().seeds() != null) {
      Executor later = CompletableFuture.delayedExecutor(COLD_SECONDS, TimeUnit.SECONDS);
      var _ = VirtualThreads.addCarriersUntil(started.thenRunAsync(() -> {}, later));
    }
    Thread.ofPlatform().name("start").start(() -> start(node, started));
    try {
      CompletableFuture.anyOf(started, signals.asked()).get();
      if (!started.isDone()) {
        return close(node) ? ExitStatus.OK : ExitStatus.FAILED;
      }
      VirtualThreads.addCarriersDuringOverload(node::memoryWaits);
      announce(settings, node);
      UnusedMemory.returnWhenQuiet();
      if (settings.log().format() == LogFormat.TEXT) {
        // The log has these too, but by now they have scrolled out of sight.
        read.warnings().forEach(ServerCommand::warn);
      }
      CacheTraining training = CacheTraining.startIfWanted();
      signals.asked().get();
      boolean closed = close(node);
      training.stop();
      return closed ? ExitStatus.OK : ExitStatus.FAILED;
    } catch (ExecutionException e) {
      close(node);
      tell(requireNonNull(e.getCause()), settings.log().format());
      return ExitStatus.FAILED;
    }
  }

  private static Finding finding(String warning) {
    return Finding.warning(
        "setting_placeholder",
        warning + ".",
        "Correct the setting and restart the node. If it is a secret, rotate it, because a placeholder is easy to guess.");
  }

  private static void start(Node node, CompletableFuture<Void> started) {
    try {
      node.start();
      started.complete(null);
    } catch (Throwable t) {
      started.completeExceptionally(t);
    }
  }

  private static void announce(NodeSettings settings, Node node) {
    URI url =
        URI.create(
            (settings.tls().files() == null ? "http://" : "https://")
                + settings.listen().at(node.port()).localAuthority());
    // The launcher sets this property to the name by which the user invoked it.
    String command = System.getProperty("querator.command");
    boolean local = command != null && settings.listen().port() != 0 && becomeLocal(url, settings);
    if (settings.log().format() == LogFormat.TEXT) {
      System.out.println(Welcome.text(url, requireNonNullElse(command, "querator"), local));
      Path embedded = settings.data().resolve(Databases.EMBEDDED).normalize();
      settings.outboxes().stream()
          .filter(outbox -> DatabaseUrl.EMBEDDED.equals(outbox.url()))
          .findFirst()
          .ifPresent(outbox ->
              System.out.println(Welcome.outbox(embedded, OutboxName.parse(outbox.table()))));
      if (settings.keepsNothing()) {
        System.out.println(Databases.NOTHING_KEPT + ".");
      }
    }
  }

  /// @return whether CLI commands will find this node without `--url`
  private static boolean becomeLocal(URI url, NodeSettings settings) {
    try {
      return new LocalNode(Main.shell()).claim(url, settings.data(), settings.tls().certificate());
    } catch (IOException | CommandFailure e) {
      // This is normal for a system service, which has no home folder.
      log().atDebug().setCause(e).log("failed to save the CLI context 'local'");
      return false;
    }
  }

  /// Reports why the node did not start. Only unexpected failures get a stack trace.
  private static void tell(Throwable failure, LogFormat format) {
    boolean known = failure instanceof StartException;
    if (!known || format == LogFormat.JSON) {
      log().atError().setCause(known ? null : failure).log(String.valueOf(failure.getMessage()));
    }
    System.err.println("querator: " + (known ? failure.getMessage() : "cannot start: " + failure));
  }

  private static boolean close(Node node) {
    try {
      node.close();
      log().atInfo().log("stopped");
      return true;
    } catch (RuntimeException e) {
      log().atError().setCause(e).log("the node did not shut down cleanly");
      return false;
    }
  }
}
