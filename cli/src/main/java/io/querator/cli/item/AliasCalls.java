package io.querator.cli.item;

import com.google.protobuf.Message;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Output;
import io.querator.client.Call;
import io.querator.client.QueratorClient;
import io.querator.client.QueratorException;
import java.time.Duration;
import java.util.function.Function;

/// Makes a command's call by alias after the outbox. If an outbox is held or down, it warns and
/// calls without waiting, so that the jobs in the queue stay accessible. Used by one thread.
public final class AliasCalls {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final QueratorClient client;
  private final Output output;
  private boolean hasSkippedOutbox;

  public AliasCalls(QueratorClient client, Output output) {
    this.client = client;
    this.output = output;
  }

  /// @param call must be safe to repeat
  /// @param request gets the value for `after_outbox`
  public <Q extends Message, A extends Message> A send(
      Call<Q, A> call, Function<Boolean, Q> request) {
    Duration timeout = client.settings().callTimeout();
    Duration patience = timeout.compareTo(PATIENCE) < 0 ? timeout : PATIENCE;
    try {
      return client.call(call, request.apply(true), patience);
    } catch (QueratorException e) {
      if (CommandFailure.of(e).status() != ExitStatus.TRY_AGAIN) {
        throw e;
      }
    }
    hasSkippedOutbox = true;
    output.note(
        "warning: an outbox or a node is not ready, so a job with this alias that is still in an outbox will be missed; see querator doctor");
    return client.call(call, request.apply(false), timeout);
  }

  /// Must be called before a command reports that its job is missing or has ended.
  ///
  /// @throws CommandFailure if the job may still arrive
  public void requireOutboxChecked() {
    if (hasSkippedOutbox) {
      throw new CommandFailure(
          ExitStatus.TRY_AGAIN, "the job may still be in an outbox; try again later");
    }
  }
}
