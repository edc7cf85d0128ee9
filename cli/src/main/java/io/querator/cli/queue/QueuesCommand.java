package io.querator.cli.queue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.connection.NodeCommand;
import io.querator.cli.item.GroupFilter;
import io.querator.cli.shell.Column;
import io.querator.cli.shell.ExitStatus;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Listing;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import io.querator.client.Outcome;
import io.querator.client.QueratorException;
import io.querator.client.QueueDeclaration;
import io.querator.client.RefusalCode;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueOverview;
import io.querator.client.message.QueuePauseRequest;
import io.querator.client.message.QueueResumeRequest;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.QueuesPutResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `querator queues`.
@Command(
    name = "queues",
    addMethodSubcommands = false,
    description = "list, create, edit, pause, clear and remove queues",
    footer = {
      "%nExamples:",
      "  querator queues put emails --lease-timeout 5m",
      "  querator queues ls '~dead'"
    })
public final class QueuesCommand extends NodeCommand {
  public QueuesCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    ls("");
    return ExitStatus.OK;
  }

  @Command(aliases = "list", description = "list queues with their statistics (the default)")
  void ls(
      @Parameters(
              paramLabel = "FILTER",
              arity = "0..1",
              defaultValue = "",
              description = "part of a queue name, ~dead or ~notice")
          String filter) {
    List<QueueOverview> queues = QueueList.read(client(), filter);
    new Listing<>(output(), QueueList.columns(output().format(), queues), QueueList::json)
        .add(queues)
        .end(
            filter.isEmpty()
                ? "there are no queues; create one with querator queues put NAME"
                : "no queue matches");
  }

  @Command(description = "create a queue, or apply the given settings if it exists")
  void put(
      @Parameters(paramLabel = "QUEUE") String name,
      @Mixin QueueOptions options,
      @Option(
              names = "--namespace",
              paramLabel = "NAME",
              defaultValue = "",
              description = "the namespace of the queue")
          String namespace,
      @Mixin SettingLosses losses)
      throws IOException {
    QueuesPutRequest queue = request(name).setNamespace(namespace).build();
    QueuesPutRequest request = options.addTo(queue.toBuilder()).build();
    losses.confirm(client(), output(), List.of(request));
    QueuesPutResponse response =
        options.hasFlow() ? edits().putIntoFlow(queue, options::addTo) : client().putQueue(request);
    switch (response.getResult()) {
      case "created" -> created(request);
      case "unchanged" ->
          changed(
              name,
              name
                  + (response.getWarningsCount() == 0
                      ? " has these settings already"
                      : " is unchanged"));
      default -> changed(name, "changed " + name);
    }
  }

  private static QueuesPutRequest.Builder request(String name) {
    return QueuesPutRequest.newBuilder().setQueueName(name);
  }

  private QueueEdits edits() {
    return new QueueEdits(client());
  }

  @Command(description = "create a queue and its dead-letter queue")
  void create(
      @Parameters(paramLabel = "QUEUE") String name,
      @Mixin QueueOptions options,
      @Option(
              names = "--namespace",
              paramLabel = "NAME",
              defaultValue = "",
              description = "the namespace of the queue")
          String namespace,
      @Option(names = "--if-absent", description = "succeed without changes if the queue exists")
          boolean ifAbsent) {
    QueuesPutRequest.Builder request =
        options.addTo(request(name).setNamespace(namespace).setCreateOnly(true));
    if (!request.hasMaxAttempts() && request.hasDeadQueue()) {
      request.setMaxAttempts(10); // so that --no-dead-queue deletes failing items, as it says
    }
    try {
      client().putQueue(request.build());
    } catch (QueratorException e) {
      if (!ifAbsent || !e.is(RefusalCode.QUEUE_EXISTS)) {
        throw e;
      }
      changed(name, name + " is there already");
      return;
    }
    created(request.build());
  }

  private void created(QueuesPutRequest request) {
    String name = request.getQueueName();
    String dead = new QueueDeclaration(request).newQueue().getDeadQueue();
    String fate = dead.isEmpty() ? "are deleted" : "go to " + dead;
    boolean isDeadQueue = dead.isEmpty() && !request.hasDeadQueue();
    changed(name, "created " + name + (isDeadQueue ? "" : "; its dead items " + fate));
  }

  @Command(description = "change the given settings and keep the others")
  void edit(
      @Parameters(paramLabel = "QUEUE") String name,
      @Mixin QueueOptions options,
      @Mixin SettingLosses losses)
      throws IOException {
    losses.confirm(client(), output(), List.of(options.addTo(request(name)).build()));
    QueueEdits.Edit edit = edits().update(name, stored -> edited(stored, options), this::update);
    QueueInfo before = edit.before();
    QueueInfo queue = edit.after();
    if (queue.equals(before)) {
      changed(name, name + " has these settings already");
    } else {
      // The node ignores --topic, and warns about that.
      boolean unchanged = queue.toBuilder().setTopic(before.getTopic()).build().equals(before);
      changed(name, unchanged ? name + " is unchanged" : "changed " + name);
    }
  }

  private static QueueInfo edited(QueueInfo before, QueueOptions options) {
    QueuesPutRequest.Builder changes = request(before.getQueueName());
    if (options.hasFlow()) {
      changes.setFlow(before.getFlow());
    }
    return new QueueDeclaration(options.addTo(changes).build()).applyTo(before);
  }

  /// Creates the dead-letter queue only if the node rejects the update because it is missing.
  private void update(QueueInfo queue) {
    try {
      client().updateQueue(queue);
      return;
    } catch (QueratorException e) {
      if (!e.is(RefusalCode.NO_DEAD_QUEUE)) {
        throw e;
      }
    }
    boolean made =
        createIfAbsent(QueueDeclaration.newDeadQueue(queue.getDeadQueue(), queue.getNamespace()));
    try {
      client().updateQueue(queue);
    } catch (QueratorException e) {
      if (made
          && e.outcome() == Outcome.NOT_EXECUTED
          && QueueList.read(client(), "").stream()
              .noneMatch(user -> user.getDeadQueue().equals(queue.getDeadQueue()))) {
        client()
            .deleteQueue(
                QueuesDeleteRequest.newBuilder().setQueueName(queue.getDeadQueue()).build());
      }
      throw e;
    }
  }

  private boolean createIfAbsent(QueueInfo queue) {
    try {
      client().createQueue(queue);
      return true;
    } catch (QueratorException e) {
      if (e.is(RefusalCode.QUEUE_EXISTS)) {
        return false;
      }
      throw e;
    }
  }

  @Command(description = "print the settings of a queue")
  void info(@Parameters(paramLabel = "QUEUE") String name) {
    ObjectNode info = Json.of(QueueList.info(client(), name));
    if (output().isJson()) {
      output().json(info);
      return;
    }
    info.put("partitions", info.path("partitions").size());
    List<Column<Map.Entry<String, JsonNode>>> columns =
        List.of(
            Column.fixed("SETTING", Map.Entry::getKey),
            Column.text(
                "VALUE",
                field ->
                    field.getValue().isValueNode() ? field.getValue().asText() : field.getValue()));
    new Listing<>(output(), columns, Map.Entry::getValue).add(List.copyOf(info.properties())).end();
  }

  @Command(description = "list the tenants that have their own share or limits")
  void tenants(@Parameters(paramLabel = "QUEUE") String name) {
    new Listing<>(output(), TenantRules.COLUMNS, Json::of)
        .add(new TenantRules(QueueList.info(client(), name)).all())
        .end("all tenants have the same share, and no limits");
  }

  @Command(description = "change the share or the limits of one tenant")
  void tenant(
      @Parameters(index = "0", paramLabel = "QUEUE") String name,
      @Parameters(index = "1", paramLabel = "TENANT", arity = "0..1", defaultValue = "")
          String tenant,
      @Option(
              names = "--others",
              description = "apply to every tenant that has no settings of its own")
          boolean others,
      @Mixin TenantOptions options) {
    if (others != tenant.isEmpty()) {
      throw new UsageException("give either the name of a tenant, or --others");
    }
    edits().update(name, queue -> options.over(new TenantRules(queue), tenant));
    changed(name, "changed " + (others ? "the other tenants" : "tenant " + tenant) + " of " + name);
  }

  @Command(description = "stop deliveries, or reject new items, until the queue is resumed")
  void pause(
      @Parameters(paramLabel = "QUEUE") String name,
      @Option(names = "--lease", description = "stop deliveries (the default)") boolean lease,
      @Option(names = "--produce", description = "reject new items") boolean produce,
      @Option(
              names = "--note",
              paramLabel = "TEXT",
              defaultValue = "",
              description = "the reason, which explain and the dashboard show")
          String note,
      @Option(
              names = "--tenant",
              paramLabel = "NAME",
              description = "stop only the deliveries of this tenant")
          @Nullable String tenant) {
    if (tenant != null) {
      if (produce || !note.isEmpty()) {
        throw new UsageException("--tenant goes with neither --produce nor --note");
      }
      edits().update(name, queue -> new TenantRules(queue).paused(tenant, true));
      changed(name, "paused tenant " + tenant + " of " + name);
      return;
    }
    client()
        .pause(
            QueuePauseRequest.newBuilder()
                .setQueueName(name)
                .setLease(lease || !produce)
                .setProduce(produce)
                .setNote(note)
                .build());
    changed(name, "paused " + name);
  }

  @Command(description = "end the pause of a queue, and any hold that its workers have set")
  void resume(
      @Parameters(paramLabel = "QUEUE") String name,
      @Option(names = "--tenant", paramLabel = "NAME", description = "resume only this tenant")
          @Nullable String tenant) {
    if (tenant != null) {
      edits().update(name, queue -> new TenantRules(queue).paused(tenant, false));
      changed(name, "resumed tenant " + tenant + " of " + name);
      return;
    }
    client().resume(QueueResumeRequest.newBuilder().setQueueName(name).build());
    changed(name, "resumed " + name);
  }

  @Command(description = "remove the waiting and scheduled items of a queue")
  void clear(
      @Parameters(paramLabel = "QUEUE") String name,
      @Option(names = "--leased", description = "also remove leased items") boolean leased,
      @Mixin GroupFilter filter,
      @Mixin RemovalOptions removal)
      throws IOException {
    new QueueClearing(client(), name, filter, leased).run(removal, output());
  }

  @Command(
      aliases = "delete",
      description =
          "delete queues with all their items; a dead-letter queue is kept unless you name " + "it")
  void rm(
      @Parameters(paramLabel = "QUEUE", arity = "1..*") Set<String> names,
      @Mixin RemovalOptions removal)
      throws IOException {
    new QueueRemoval(client(), output()).run(names, removal);
  }

  private void changed(String name, String note) {
    output().done(note, Json.object().put("queue_name", name));
  }
}
