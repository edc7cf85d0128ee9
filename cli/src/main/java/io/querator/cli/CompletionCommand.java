package io.querator.cli;

import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.ShellCommand;
import io.querator.cli.text.UsageException;
import java.util.List;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/// `querator completion`.
@Command(
    name = "completion",
    description = "print the completion script for bash and zsh",
    footer = {"%nIn ~/.bashrc or ~/.zshrc:", "  source <(querator completion)"})
final class CompletionCommand extends ShellCommand {
  private final Supplier<CommandLine> commands;

  @Parameters(
      arity = "0..1",
      paramLabel = "SHELL",
      description = "bash or zsh; both use the same script")
  private String name = "bash";

  CompletionCommand(Shell shell, Supplier<CommandLine> commands) {
    super(shell);
    this.commands = commands;
  }

  @Override
  public Integer call() {
    if (!List.of("bash", "zsh").contains(name)) {
      throw new UsageException("there is completion for bash and zsh, not for '" + name + "'");
    }
    CommandSpec server = CommandSpec.create();
    for (String flag :
        List.of(
            "--listen",
            "--data",
            "--storage",
            "--config",
            "--log-format",
            "--set",
            "--check-config",
            "--version",
            "--help")) {
      server.addOption(OptionSpec.builder(flag).build());
    }
    String script = AutoComplete.bash("querator", commands.get().addSubcommand("server", server));
    if (output().isJson()) {
      output().json(Json.object().put("script", script));
    } else {
      output().write(script);
    }
    return ExitStatus.OK;
  }
}
