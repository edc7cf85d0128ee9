package io.querator.cli;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.message.OutboxesListRequest;
import io.querator.storage.outbox.OutboxDdl;
import io.querator.storage.outbox.OutboxName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator outbox`.
@Command(
    name = "outbox",
    addMethodSubcommands = false,
    description = "enqueue in your application's own transaction, through an outbox table",
    footer = {"%nExample:", "  querator outbox ddl postgres | psql postgres://localhost/shop"})
final class OutboxCommand extends NodeCommand {
  OutboxCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    ls();
    return ExitStatus.OK;
  }

  @Command(
      aliases = "list",
      description = "show each outbox, and why rows are refused or held (the default)")
  void ls() {
    OutboxListing.print(
        client().listOutboxes(OutboxesListRequest.getDefaultInstance()).getItemsList(), output());
  }

  @Command(description = "print the statements that create the outbox tables; needs no node")
  void ddl(
      @Parameters(paramLabel = "DATABASE", description = "postgres, mysql, mariadb or mongodb")
          String database,
      @Option(
              names = "--table",
              paramLabel = "NAME",
              defaultValue = OutboxName.DEFAULT,
              description = "the table, optionally with a schema; default: " + OutboxName.DEFAULT)
          String table) {
    OutboxDdl ddl =
        OutboxDdl.of(database)
            .orElseThrow(() ->
                new UsageException(
                    "the database must be postgres, mysql, mariadb or mongodb, not '"
                        + database
                        + "'"));
    String text = ddl.text(tableName(table));
    if (output().isJson()) {
      output().json(Json.object().put("ddl", text));
    } else {
      output().write(text);
    }
  }

  private static OutboxName tableName(String text) {
    try {
      return OutboxName.parse(text);
    } catch (IllegalArgumentException e) {
      throw new UsageException("--table " + e.getMessage());
    }
  }
}
