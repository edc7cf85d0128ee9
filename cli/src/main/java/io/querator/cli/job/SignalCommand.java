package io.querator.cli.job;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.AliasOption;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueSignalRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `querator signal`.
@Command(
    name = "signal",
    customSynopsis = {
      "querator signal QUEUE ID NAME [VALUE]",
      "       querator signal QUEUE --alias ALIAS NAME [VALUE]"
    },
    description = {
      "send a named value, such as an approval, to a job",
      "%nThe job gets the signal whether it waits for it now or later. The first value of a name wins."
          + " The exit status is 1 if another value or the job's timeout came first."
    },
    footer = {"%nExample:", "  querator signal orders \"$ID\" approval '{\"by\": \"ann\"}'"})
public final class SignalCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "QUEUE")
  private String queue = "";

  @Parameters(
      index = "1..*",
      paramLabel = "ID NAME VALUE",
      hideParamSyntax = true,
      description =
          "the job, the signal's name, and JSON such as false or '\"text\"'; the value - reads stdin, and the default is true")
  private List<String> arguments = new ArrayList<>();

  @Mixin private final AliasOption alias = new AliasOption();

  public SignalCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws IOException {
    QueueSignalRequest request = request();
    requireJson(request.getValue());
    Checkpoint stored = client().signal(request);
    String signal = "the signal '" + request.getName() + "'";
    if (stored.getTimedOut()) {
      output()
          .done(
              signal + " came too late: the job's wait timed out at " + Words.time(stored.getAt()),
              Json.of(stored));
      return ExitStatus.FAILED;
    }
    output()
        .done(
            stored.getCreated()
                ? "sent " + signal
                : signal + " was already sent, with the value " + stored.getValue(),
            Json.of(stored));
    if (stored.getJobDead()) {
      output()
          .note(
              "the job is dead; it gets the signal if querator repair resumes it, but not after a restart");
    }
    return stored.getValue().equals(request.getValue()) ? ExitStatus.OK : ExitStatus.FAILED;
  }

  /// A handler would get any other value as a string, and the string `False` counts as true.
  private static void requireJson(String value) {
    try {
      if (!value.isBlank()) {
        Json.parse(value);
      }
    } catch (IOException _) {
      throw new UsageException(
          "the value must be JSON; write true or false in lower case, and a string as '\"text\"'");
    }
  }

  private QueueSignalRequest request() throws IOException {
    List<String> signal = arguments.stream().skip(alias.isGiven() ? 0 : 1).toList();
    if (signal.isEmpty() || signal.size() > 2) {
      throw new UsageException(
          "give an ID or --alias, the name of the signal, and at most one value");
    }
    return QueueSignalRequest.newBuilder()
        .setQueueName(queue)
        .setId(alias.isGiven() ? "" : arguments.getFirst())
        .setAlias(alias.text())
        .setAfterOutbox(alias.isGiven())
        .setName(signal.getFirst())
        .setValue(signal.size() == 1 ? "true" : CheckpointValue.of(signal.getLast(), shell))
        .build();
  }
}
