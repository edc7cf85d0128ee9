package io.querator.node;

import com.google.protobuf.Message;
import io.querator.api.Api;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.cli.apply.DefinitionsFile;
import io.querator.cli.apply.Plan;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.client.Call;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the file of the setting `apply` while the node starts. The calls have all permissions,
/// and appear in the audit log. Nodes that start together need no lock, because puts are
/// idempotent.
final class StartupDefinitions {
  private static final Logger log = LoggerFactory.getLogger(StartupDefinitions.class);
  private static final Caller CALLER = new Caller("setting:apply");
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /// One unavailable database must not keep a node from serving the queues of the others.
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  /// While another node creates the same queues, they can briefly count twice towards a limit.
  private static final int REFUSALS_MAX = 3;

  private final DefinitionsFile file;

  /// @throws StartException if the file has a mistake that can be found without the databases
  StartupDefinitions(Path path) {
    try {
      file =
          DefinitionsFile.read(path.toString(), () -> Files.newInputStream(path), System.getenv());
    } catch (CommandFailure e) {
      throw new StartException(e.text(), e);
    }
  }

  List<String> warnings() {
    return file.warnings();
  }

  /// Waits until the file is applied. If that takes too long, the work continues in the background.
  ///
  /// @param api must accept calls although the node is not serving yet
  /// @throws StartException if the file has a mistake
  void apply(Api api, StopRequest stop) {
    CompletableFuture<Void> applied =
        CompletableFuture.runAsync(
            () -> applyWithRetries(api, stop),
            task -> Thread.ofVirtual().name("apply").start(task));
    if (!stop.await(applied.exceptionally(_ -> null), WAIT_MAX)) {
      log.atWarn().log("serving, although the definitions file has not been applied yet");
      var _ =
          applied.whenComplete((_, failure) -> {
            if (failure != null) {
              log.atError().setCause(failure).log("the definitions file was not applied");
            }
          });
    } else if (applied.isCompletedExceptionally()) {
      Throwable failure = applied.exceptionNow();
      throw new StartException(
          failure instanceof CommandFailure known
              ? known.text()
              : "cannot apply the definitions file: " + failure,
          failure);
    }
  }

  private void applyWithRetries(Api api, StopRequest stop) {
    file.warnings().forEach(StartupDefinitions::logWarning);
    int refusals = 0;
    while (true) {
      try {
        new Plan(file, new NodeCalls(api, stop))
            .apply(StartupDefinitions::logStep, StartupDefinitions::logWarning);
        log.atInfo().log("applied the definitions file");
        return;
      } catch (CommandFailure e) {
        if (e.status() == ExitStatus.TRY_AGAIN) {
          log.atWarn().addKeyValue("error", e.text()).log("cannot apply the definitions file yet");
        } else if (++refusals == REFUSALS_MAX) {
          throw e;
        }
        stop.await(RETRY_DELAY);
      }
    }
  }

  private static void logWarning(String warning) {
    log.atWarn().addKeyValue("warning", warning).log("check the definitions file");
  }

  private static void logStep(Plan.Step step) {
    if (step.isChange()) {
      log.atInfo()
          .addKeyValue("definition", step.label())
          .addKeyValue("result", step.result())
          .log("applied a definition");
    }
  }

  private record NodeCalls(Api api, StopRequest stop) implements Plan.Calls {
    @Override
    public <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request) {
      stop.check();
      try {
        return api.call(call, request, RequestContext.of(CALLER));
      } catch (ReplyException e) {
        throw new Plan.RefusedException(e.reply());
      }
    }
  }
}
