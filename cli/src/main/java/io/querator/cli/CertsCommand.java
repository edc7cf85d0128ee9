package io.querator.cli;

import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.ShellCommand;
import io.querator.cli.trial.TrialCertificates;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator certs`.
@Command(
    name = "certs",
    description = {
      "create certificates for trying out TLS",
      "%nCreates a certificate authority (CA) and two certificates that are valid for a"
          + " year: one for nodes and one for clients. The CA's private key is discarded, so "
          + "no further certificate can be issued. In production, use certificates from your "
          + "own CA."
    })
final class CertsCommand extends ShellCommand {
  @Parameters(
      paramLabel = "NAME",
      description = "a host name or IP address of the nodes, in addition to localhost")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--directory",
      paramLabel = "DIR",
      description = "where to write the files, which must not exist yet; default: ./certs")
  private Path directory = Path.of("certs");

  CertsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() throws InterruptedException {
    TrialCertificates made = TrialCertificates.make(directory, names);
    if (output().isJson()) {
      output().json(Json.object().put("directory", directory.toAbsolutePath().toString()));
    } else {
      made.text().lines().forEach(output()::line);
    }
    return ExitStatus.OK;
  }
}
