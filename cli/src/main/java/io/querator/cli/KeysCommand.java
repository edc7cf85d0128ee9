package io.querator.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.CommandFailure;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.cli.text.UsageException;
import io.querator.client.ApiKey;
import io.querator.client.AwsAccessKeyId;
import io.querator.client.GoDuration;
import io.querator.client.message.APIKeyCreateRequest;
import io.querator.client.message.APIKeyCreateResponse;
import io.querator.client.message.APIKeyMetadata;
import io.querator.client.message.APIKeysDeleteRequest;
import io.querator.client.message.APIKeysListRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator keys`.
@Command(
    name = "keys",
    addMethodSubcommands = false,
    description = {
      "create, list and delete API keys",
      "%nThese commands need an API key themselves. They use QUERATOR_API_KEY or the "
          + "context's key. For a node on this machine, they fall back to the first key in "
          + "its data folder."
    },
    footer = {"%nExample:", "  querator keys create shop --produce 'orders-*'"})
final class KeysCommand extends NodeCommand {
  private static final List<String> CONSUME =
      List.of("queue.lease", "queue.complete", "queue.retry");

  /// The longest access key id that AWS allows.
  private static final int AWS_ID_LENGTH_MAX = 128;

  private static final List<Column<APIKeyMetadata>> COLUMNS =
      List.of(
          Column.fixed("ID", APIKeyMetadata::getId),
          Column.text("KEY", key -> key.getPrefix() + "..."),
          Column.text("NAME", APIKeyMetadata::getName),
          Column.text("QUEUES", key -> String.join(" ", key.getQueuesList())),
          Column.text("PERMISSIONS", key -> String.join(" ", key.getPermissionsList())),
          Column.text(
              "LAST USED", key -> key.hasLastUsedAt() ? Words.time(key.getLastUsedAt()) : ""));

  KeysCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    list();
    return ExitStatus.OK;
  }

  @Command(aliases = "ls", description = "list the keys (the default)")
  void list() {
    Listing<APIKeyMetadata> listing = new Listing<>(output(), COLUMNS, Json::of);
    // A space sorts before every character of an id, so this pivot skips only the last key.
    for (List<APIKeyMetadata> page = page("");
        !page.isEmpty();
        page = page(page.getLast().getId() + " ")) {
      listing.add(page);
    }
    listing.end("there are no keys");
  }

  private List<APIKeyMetadata> page(String pivot) {
    return client().keys(APIKeysListRequest.newBuilder().setPivot(pivot).build()).getItemsList();
  }

  @Command(
      description = {
        "create a key and print it; it is shown only once",
        "%nIn QUEUES, * matches any text. For other kinds of keys, use querator api "
            + "apikeys.create."
      })
  void create(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--produce",
              paramLabel = "QUEUES",
              description = "allow the key to produce to these queues")
          @Nullable List<String> produce,
      @Option(
              names = "--consume",
              paramLabel = "QUEUES",
              description = "allow the key to lease, complete and retry items of these queues")
          @Nullable List<String> consume,
      @Option(
              names = "--expires-in",
              paramLabel = "TIME",
              description = "when the key expires, such as 30d; default: never")
          @Nullable Duration expiresIn) {
    if (produce == null && consume == null) {
      throw new UsageException("a key needs --produce, --consume, or both");
    }
    if (produce != null && consume != null && !Set.copyOf(produce).equals(Set.copyOf(consume))) {
      throw new UsageException(
          "--produce and --consume must name the same queues, because all permissions of a key "
              + "apply to all its queues");
    }
    APIKeyCreateResponse made =
        client()
            .createKey(
                APIKeyCreateRequest.newBuilder()
                    .setName(name)
                    .addAllQueues(produce == null ? consume : produce)
                    .addAllPermissions(produce == null ? List.of() : List.of("queue.produce"))
                    .addAllPermissions(consume == null ? List.of() : CONSUME)
                    .setExpiresIn(expiresIn == null ? "" : GoDuration.format(expiresIn))
                    .build());
    if (output().isJson()) {
      output().json(Json.of(made));
    } else {
      output().line(made.getKey());
      output().note("its id is " + made.getId() + "; the key is not shown again");
    }
  }

  @Command(
      description = {
        "print the AWS credentials of a key, for SQS clients",
        "%nThe credentials are computed from the key, without calling a node."
      },
      footer = {"%nExample:", "  eval \"$(querator keys aws)\""})
  void aws(
      @Parameters(
              paramLabel = "KEY",
              arity = "0..1",
              description = "the API key; default: the key that the other commands use")
          @Nullable String given) {
    String key = given == null ? currentKey() : given;
    String id;
    try {
      id = AwsAccessKeyId.of(key).text();
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
    // Both values have only letters, digits and hyphens, so a shell needs no quotes.
    output()
        .report(
            "export AWS_ACCESS_KEY_ID=" + id + "\nexport AWS_SECRET_ACCESS_KEY=" + key,
            Json.object().put("aws_access_key_id", id).put("aws_secret_access_key", key));
    if (id.length() > AWS_ID_LENGTH_MAX) {
      output()
          .note(
              "some clients reject access key ids of more than "
                  + AWS_ID_LENGTH_MAX
                  + " characters; keys from querator keys create have shorter ids");
    }
  }

  private String currentKey() {
    ApiKey key = connection().context().key();
    if (key == null) {
      throw new UsageException(
          "there is no API key; give one, or set QUERATOR_API_KEY. A node that needs no keys "
              + "accepts any AWS credentials");
    }
    return key.text();
  }

  @Command(aliases = "rm", description = "delete a key, so that all nodes reject it")
  void delete(
      @Parameters(paramLabel = "ID") String id,
      @Option(names = "--dry-run", description = "only show which key would be deleted")
          boolean dryRun,
      @Option(
              names = "--force",
              description = "delete it even if it is the last key with all permissions")
          boolean force) {
    JsonNode result = Json.object().put("id", id).put("dry_run", dryRun);
    if (dryRun) {
      APIKeyMetadata key =
          page(id).stream()
              .filter(one -> one.getId().equals(id))
              .findFirst()
              .orElseThrow(() -> new CommandFailure(ExitStatus.FAILED, "no key has this id"));
      output().done("would delete the key '" + key.getName() + "'", result);
    } else {
      client().deleteKey(APIKeysDeleteRequest.newBuilder().setId(id).setForce(force).build());
      output().done("no node takes this key any more", result);
    }
  }
}
