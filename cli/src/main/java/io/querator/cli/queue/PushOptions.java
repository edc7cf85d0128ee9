package io.querator.cli.queue;

import io.querator.cli.text.NumberArgument;
import io.querator.cli.text.SecretFile;
import io.querator.cli.text.UsageException;
import io.querator.client.GoDuration;
import io.querator.client.message.Push;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `querator push put`. The names `--url` and `--timeout` are taken by the options
/// for the connection to the node.
final class PushOptions {
  private static final int IN_FLIGHT_MAX = 1000;

  @Option(names = "--to", paramLabel = "URL", description = "the URL that receives all items")
  private String to = "";

  @Option(
      names = "--prefix",
      paramLabel = "URL",
      description =
          "send each item to its header push-url, which must be below this URL; https:// allows any public host; can be repeated")
  private List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description = SecretFile.DESCRIPTION + "; default: keep the secrets, or generate one")
  private @Nullable Path secretFile;

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "a header for each request; only with --to; can be repeated")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(
      names = "--request-timeout",
      paramLabel = "TIME",
      description = "how long the receiver may take; default: 30s")
  private @Nullable Duration timeout;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "how many requests run at a time; default: 32, or 256 with --prefix")
  private @Nullable Integer inFlight;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description = "plain, cloudevents or cloudevents-json; default: plain")
  private String format = "";

  Push.Builder push() {
    if (to.isEmpty() == prefixes.isEmpty()) {
      throw new UsageException("give either --to or --prefix; --url is the URL of the node");
    }
    Push.Builder push =
        Push.newBuilder()
            .setUrl(to)
            .addAllPrefixes(prefixes)
            .putAllHeaders(headers)
            .setFormat(format);
    if (secretFile != null) {
      SecretFile.read(secretFile).forEach(secret -> push.addSecrets(secret.text()));
    }
    if (timeout != null) {
      push.setTimeout(GoDuration.format(timeout));
    }
    if (inFlight != null) {
      push.setInFlight(NumberArgument.within("--in-flight", inFlight, 1, IN_FLIGHT_MAX));
    }
    return push;
  }
}
