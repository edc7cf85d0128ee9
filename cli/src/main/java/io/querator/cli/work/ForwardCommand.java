package io.querator.cli.work;

import io.querator.cli.shell.Shell;
import io.querator.cli.text.NodeUrl;
import io.querator.cli.text.SecretFile;
import io.querator.cli.text.UsageException;
import io.querator.client.Limits;
import io.querator.client.http.Request;
import io.querator.client.push.PushFormat;
import io.querator.client.push.WebhookSecret;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `querator forward`.
@Command(
    name = "forward",
    description = {
      "POST each item to a URL, such as your development server",
      "%nThe lease is extended until the server responds. The HTTP status decides:",
      "  2xx       complete the item",
      "  422       move it to the dead-letter queue",
      "  429, 503  retry it after Retry-After, or --retry-after",
      "  other     retry it with back-off",
      "While nothing listens at the URL, items wait, and no attempt is counted."
    },
    footer = {"%nExample:", "  querator forward emails --to http://localhost:3000/hook"})
public final class ForwardCommand extends WorkerCommand {
  @Option(
      names = "--to",
      paramLabel = "URL",
      required = true,
      description = "the URL that receives each payload as the request body")
  private String to = "";

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "a header for each request; can be repeated")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(names = "--secret-file", paramLabel = "FILE", description = SecretFile.DESCRIPTION)
  private @Nullable Path secretFile;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description = "plain, cloudevents or cloudevents-json; default: plain")
  private String format = PushFormat.PLAIN.text();

  @Option(names = "--result", description = "use the body of a 2xx response as the item's result")
  private boolean result;

  public ForwardCommand(Shell shell) {
    super(shell);
  }

  @Override
  Job job(Future<Void> stopped) {
    if (to.matches("\\w+://[^/]*@.*")) {
      throw new UsageException("--to has no user or password; give -H 'Authorization=...'");
    }
    URI url =
        NodeUrl.parse(
            "--to",
            "http://localhost:3000/hook",
            to.matches("[^/]+:\\d+(/.*)?") ? "http://" + to : to);
    List<WebhookSecret> secrets = secretFile == null ? List.of() : SecretFile.read(secretFile);
    return new Hook(template(url), pushFormat(), secrets, result, output(), stopped);
  }

  private PushFormat pushFormat() {
    try {
      return PushFormat.parse(format);
    } catch (IllegalArgumentException e) {
      throw new UsageException("--format " + e.getMessage());
    }
  }

  private Request template(URI url) {
    try {
      return Request.to(
              url, headers, null, result ? Limits.RESULT_BYTES_MAX : Limits.ITEM_ERROR_BYTES_MAX)
          .requireNoControls();
    } catch (IllegalArgumentException e) {
      throw new UsageException("--header is invalid: " + e.getMessage());
    }
  }
}
