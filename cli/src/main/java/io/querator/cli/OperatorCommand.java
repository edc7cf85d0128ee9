package io.querator.cli;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Shell;

/// Keeps the behaviour of `cluster` and `partitions` that scripts rely on: they print tables even
/// to a pipe, wait for a node to come up, and exit with 1 whenever a call fails.
abstract class OperatorCommand extends NodeCommand {
  OperatorCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected final Format defaultFormat() {
    return Format.TABLE;
  }

  @Override
  protected final boolean waitsForNodes() {
    return true;
  }

  @Override
  public final int failed(CommandFailure failure) {
    boolean ofCall = failure.status() == ExitStatus.KEY || failure.status() == ExitStatus.TRY_AGAIN;
    return super.failed(ofCall ? failure.withStatus(ExitStatus.FAILED) : failure);
  }
}
