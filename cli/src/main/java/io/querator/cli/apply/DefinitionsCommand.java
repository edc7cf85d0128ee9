package io.querator.cli.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.queue.QueueList;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Shell;
import io.querator.cli.shell.Words;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.message.Push;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import io.querator.client.message.StringMap;
import io.querator.client.message.Subscription;
import io.querator.client.message.SubscriptionsListRequest;
import io.querator.client.push.SecretHeaders;
import io.querator.settings.Placeholders;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator definitions`.
@Command(
    name = "definitions",
    description = {
      "print the current queues and topics in the format of 'querator apply'",
      "Push secrets, and headers with names such as 'authorization' or 'token', are left out or replaced by"
          + " environment variables. The payloads and other headers of schedules are printed in full."
    })
public final class DefinitionsCommand extends NodeCommand {
  /// The duration fields, whose zero minutes and seconds are left out.
  private static final Pattern DURATION =
      Pattern.compile(".*timeout|retry_delay.*|keep|patience|every|catch_up|jitter");

  @Parameters(
      paramLabel = "QUEUE",
      description = "default: all queues and topics that the key may see")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--show-paths",
      description = "print the paths of push URLs, which for Slack and others are secrets")
  private boolean showPaths;

  private final Set<String> variables = new HashSet<>();

  public DefinitionsCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    ObjectNode file = Json.object();
    file.putObject("queues");
    for (String name :
        names.isEmpty()
            ? QueueList.read(client(), "").stream().map(QueueOverview::getQueueName).toList()
            : names) {
      QueueInfo queue = QueueList.info(client(), name);
      file.withObjectProperty(queue.getTopic() ? "topics" : "queues")
          .set(Placeholders.escape(name), definition(queue));
    }
    if (output().isJson()) {
      output().json(file);
    } else {
      output().write(YamlWriter.text(file));
    }
    return ExitStatus.OK;
  }

  private ObjectNode definition(QueueInfo queue) {
    String name = queue.getQueueName();
    ObjectNode definition = keys(settings(queue));
    if (queue.hasKeep()) {
      client()
          .call(
              Call.SUBSCRIPTIONS_LIST,
              SubscriptionsListRequest.newBuilder().setQueueName(name).build(),
              connection().timeout())
          .getItemsList()
          .stream()
          .filter(one -> !isReplay(one))
          .map(one -> one.getName().equals(one.getTo()) ? one.toBuilder().clearName().build() : one)
          .forEach(one -> definition.withArrayProperty("subscriptions").add(keys(one)));
    }
    if (queue.hasPush()) {
      definition.set("push", push(name, queue.getPush()));
    }
    client()
        .call(
            Call.SCHEDULES_LIST,
            SchedulesListRequest.newBuilder().setQueueName(name).build(),
            connection().timeout())
        .getItemsList()
        .forEach(one ->
            definition
                .withObjectProperty("schedules")
                .set(Placeholders.escape(one.getName()), schedule(one)));
    return definition;
  }

  private ObjectNode schedule(Schedule schedule) {
    ObjectNode keys = keys(schedule);
    schedule.getItem().getHeadersMap().keySet().stream()
        .filter(SecretHeaders::isSecret)
        .sorted()
        .forEach(header -> keys.withObject("/item/headers").put(header, secret(schedule, header)));
    return keys;
  }

  private String secret(Schedule schedule, String header) {
    String name = schedule.getQueueName() + "_" + schedule.getName() + "_" + header;
    // Previous release: its nodes would store "..." in any other header, so that gets no default.
    return SecretHeaders.isForPush(header)
        ? variable(name, "...")
        : "${" + unusedName("SCHEDULE_" + name) + "}";
  }

  /// A replay is left out, because applying it later could copy its items a second time.
  private static boolean isReplay(Subscription subscription) {
    return subscription.hasUntil()
        && Words.instant(subscription.getUntil()).isBefore(Instant.now());
  }

  /// Also sets the zero values for which `queues.put` has another default.
  private static QueuesPutRequest settings(QueueInfo queue) {
    QueuesPutRequest.Builder put =
        QueuesPutRequest.newBuilder()
            .setMaxAttempts(0)
            .setRetryDelay("0s")
            .setRetryDelayMax("0s")
            .setRetryFactor(0)
            .setCountRetries(false);
    Map<String, FieldDescriptor> keys = FileKeys.of(put);
    queue
        .getAllFields()
        .forEach((field, value) -> {
          if (keys.containsKey(field.getJsonName())) {
            put.setField(keys.get(field.getJsonName()), value);
          }
        });
    return (put.getNamespace().equals(Limits.SYSTEM_NAMESPACE) ? put.clearNamespace() : put)
        .build();
  }

  private ObjectNode push(String queue, Push push) {
    ObjectNode keys = keys(push);
    if (push.getUrl().isEmpty()) {
      ArrayNode prefixes = keys.putArray("prefixes");
      push.getPrefixesList().forEach(prefix -> prefixes.add(url(queue + "_prefix", prefix)));
    } else {
      keys.put("url", url(queue + "_url", push.getUrl()));
    }
    for (String header : push.getHeaderNamesList()) {
      keys.withObjectProperty("headers").put(header, variable(queue + "_" + header, "..."));
    }
    return keys;
  }

  /// The node has already hidden the query.
  private String url(String name, String url) {
    String shown = showPaths ? url : url.replaceFirst("(://[^/?]+)/[^?]+", "$1/...");
    return shown.endsWith("...") ? variable(name, shown) : Placeholders.escape(shown);
  }

  /// Returns a reference to a variable that no other value in the file uses.
  private String variable(String name, String byDefault) {
    return "${" + unusedName("PUSH_" + name) + ":-" + byDefault + "}";
  }

  private String unusedName(String name) {
    String base = name.replaceAll("\\W", "_").toUpperCase(Locale.ROOT);
    String unique = base;
    for (int number = 2; !variables.add(unique); number++) {
      unique = base + "_" + number;
    }
    return unique;
  }

  private static ObjectNode keys(Message message) {
    ObjectNode keys = Json.object();
    ObjectNode json = Json.of(message);
    Map<FieldDescriptor, Object> set = message.getAllFields();
    FileKeys.of(message)
        .forEach((key, field) -> {
          Object value = set.get(field);
          if (value != null) {
            keys.set(
                key,
                field.isMapField() ? sorted(json.path(key)) : value(key, value, json.path(key)));
          }
        });
    return keys;
  }

  private static JsonNode value(String key, Object value, JsonNode json) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (value) {
      case Timestamp _ -> json;
      case StringMap _ -> sorted(json.path("entries"));
      case Message message -> keys(message);
      case List<?> list ->
          nodes
              .arrayNode()
              .addAll(
                  IntStream.range(0, list.size())
                      .mapToObj(i -> value(key, list.get(i), json.path(i)))
                      .toList());
      case String text ->
          nodes.textNode(
              DURATION.matcher(key).matches()
                  ? text.replace("m0s", "m").replace("h0m", "h")
                  : Placeholders.escape(text));
      default -> json;
    };
  }

  private static ObjectNode sorted(JsonNode map) {
    ObjectNode sorted = Json.object();
    map.properties().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(entry ->
            sorted.put(
                Placeholders.escape(entry.getKey()),
                Placeholders.escape(entry.getValue().asText())));
    return sorted;
  }
}
