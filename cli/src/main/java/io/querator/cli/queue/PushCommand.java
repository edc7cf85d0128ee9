package io.querator.cli.queue;

import static java.util.Objects.requireNonNullElse;

import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.SecretFile;
import io.querator.cli.text.UsageException;
import io.querator.client.message.Push;
import io.querator.client.message.PushDeleteRequest;
import io.querator.client.push.WebhookSecret;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator push`.
@Command(
    name = "push",
    addMethodSubcommands = false,
    description = "let the cluster POST the items of a queue to a URL",
    footer = {
      "%nExamples:",
      "  querator push put thumbnails --to https://example.com/resize",
      "  querator push put webhooks --prefix https:// --secret-file webhooks.secret",
      "  querator push secret --tenant acme --secret-file webhooks.secret"
    })
public final class PushCommand extends NodeCommand {
  public PushCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    throw new UsageException("say what to do, such as: querator push put QUEUE --to URL");
  }

  @Command(
      description =
          "start push delivery, or replace its settings; prints the secret if it generates one")
  void put(@Parameters(paramLabel = "QUEUE") String queue, @Mixin PushOptions options) {
    Push request = options.push().setQueueName(queue).build();
    Push stored = client().putPush(request);
    String target =
        stored.getUrl().isEmpty()
            ? "URLs below " + String.join(", ", stored.getPrefixesList())
            : stored.getUrl();
    output().done("the items of " + queue + " are pushed to " + target, Json.of(stored));
    if (!stored.getSecret().isEmpty() && !output().isJson()) {
      output().note("store this signing secret now, because it is not shown again");
      output().line(stored.getSecret());
    }
  }

  @Command(
      aliases = "delete",
      description = "stop push delivery and delete its secrets; the items stay")
  void rm(@Parameters(paramLabel = "QUEUE") String queue) {
    PushDeleteRequest request = PushDeleteRequest.newBuilder().setQueueName(queue).build();
    client().deletePush(request);
    output().done("the items of " + queue + " are not pushed", Json.of(request));
  }

  @Command(description = "print a new signing secret, or the secret of a tenant; needs no node")
  void secret(
      @Option(names = "--tenant", paramLabel = "NAME", description = "derive this tenant's secret")
          @Nullable String tenant,
      @Option(
              names = "--secret-file",
              paramLabel = "FILE",
              description = "a file that begins with the queue's secret")
          @Nullable Path file,
      @Option(
              names = "--label",
              paramLabel = "TEXT",
              description = "the label in the header push-keys; default: 1")
          @Nullable String label) {
    WebhookSecret secret;
    if (tenant == null && file == null && label == null) {
      secret = WebhookSecret.generate();
    } else if (tenant == null || file == null) {
      throw new UsageException("to derive a tenant's secret, give both --tenant and --secret-file");
    } else if (label != null && !WebhookSecret.isLabel(label)) {
      throw new UsageException(
          "--label is invalid: it must have 1 to 32 characters of a-z and 0-9");
    } else {
      secret =
          SecretFile.read(file)
              .getFirst()
              .forTenant(tenant, requireNonNullElse(label, WebhookSecret.DEFAULT_LABEL));
    }
    output().report(secret.text(), Json.object().put("secret", secret.text()));
  }
}
