package io.querator.api.queue;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.plan.Changes;
import io.querator.api.plan.Draft;
import io.querator.api.queue.DefinitionChanges.Change;
import io.querator.client.Permission;
import io.querator.client.QueueDeclaration;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.QueuesPutResponse;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Handles `queues.put`, which creates a queue and its dead-letter queue, or applies the given
/// settings to an existing queue.
///
/// It makes the same checks as `queues.create` and `queues.update`, and all of them before it
/// writes anything. The catalogue decides between concurrent calls on different nodes: the call
/// that loses the race to create the queue continues as an update.
final class PutQueueHandler implements CallHandler<QueuesPutRequest, QueuesPutResponse> {

  private final CreateQueueHandler creates;
  private final DefinitionChanges changes;
  private final QueueLookup queues;
  private final QueueDefinitions definitions;
  private final WorkAtRisk workAtRisk;
  private final QueueChecks checks;
  private final NameLocks creating = new NameLocks();

  PutQueueHandler(
      CreateQueueHandler creates,
      DefinitionChanges changes,
      QueueLookup queues,
      QueueDefinitions definitions,
      WorkAtRisk workAtRisk) {
    this.creates = creates;
    this.changes = changes;
    this.queues = queues;
    this.definitions = definitions;
    this.workAtRisk = workAtRisk;
    checks = changes.checks();
  }

  @Override
  public QueuesPutResponse handle(QueuesPutRequest request, RequestContext context) {
    QueueDeclaration declaration = new QueueDeclaration(request);
    QueueInfo fresh = declaration.newQueue();
    String name = request.getQueueName();
    CallAccess access = context.access();
    checkRequest(fresh, access);
    if (queues.knownUnlessNew(name) == null
        && creating.run(name, () -> create(request, fresh, access))) {
      return QueueDeclaration.CREATED;
    }
    // This also loads a queue that another node has just created, so that it can be used on this
    // node.
    QueueRecord queue = queues.existing(name, access).record();
    checkMayExist(request, queue);
    return update(declaration, access);
  }

  /// Makes the checks of [#handle], and changes only `draft`.
  PlannedChange plan(QueuesPutRequest request, Draft draft, CallAccess access) {
    QueueDeclaration declaration = new QueueDeclaration(request);
    QueueInfo fresh = declaration.newQueue();
    checkRequest(fresh, access);
    String name = request.getQueueName();
    QueueRecord stored = draft.find(name);
    if (stored == null) {
      String namespace = checkNew(request, draft.find(fresh.getDeadQueue()), access);
      DefinitionChanges.checkUnchanged(fresh, null);
      boolean missing = checks.isDeadQueueMissing(fresh, namespace, "", access, draft::find);
      Change change = new Change(newDefinition(request, fresh, access), missing);
      return plan(name, namespace, change, draft, access);
    }
    access.check(stored.namespace(), name);
    checkMayExist(request, stored);
    return checkChange(stored, declaration, access, draft::find)
        .map(change -> plan(name, stored.namespace(), change, draft, access))
        .orElse(Changes.UNCHANGED);
  }

  private PlannedChange plan(
      String name, String namespace, Change change, Draft draft, CallAccess access) {
    String deadQueue = change.lacksDeadQueue() ? change.definition().deadQueue() : "";
    if (change.lacksDeadQueue()) {
      draft.put(deadQueue, namespace, checkNewDeadQueue(deadQueue, namespace, access));
    }
    QueueRecord before = draft.find(name);
    QueueRecord after = draft.put(name, namespace, change.definition());
    PlannedChange planned =
        before == null
            ? Changes.CREATED
            : Changes.updated(
                QueueInfos.of(before.with(queues.queues().effective(name, before.definition()))),
                QueueInfos.of(after));
    List<String> risks =
        before == null
            ? List.of()
            : workAtRisk.ofChange(name, before.definition(), after.definition());
    return planned.toBuilder().setNewDeadQueue(deadQueue).addAllWarnings(risks).build();
  }

  private static void checkRequest(QueueInfo fresh, CallAccess access) {
    QueueChecks.syntax(fresh);
    QueueChecks.positive(fresh);
    access.checkName(fresh.getQueueName());
    if (!fresh.getNamespace().isEmpty()) {
      access.checkChosen(fresh.getNamespace(), fresh.getQueueName());
    }
  }

  private static void checkMayExist(QueuesPutRequest request, QueueRecord queue) {
    boolean elsewhere =
        !request.getNamespace().isEmpty() && !request.getNamespace().equals(queue.namespace());
    if (request.getCreateOnly() || elsewhere) {
      throw Refusals.exists(queue.name());
    }
    QueueChecks.staysWhatItIs(request.getTopic(), queue);
  }

  /// @return false if another call has created the queue meanwhile
  private boolean create(QueuesPutRequest request, QueueInfo queue, CallAccess access) {
    String name = queue.getQueueName();
    if (queues.queues().find(name) != null) {
      return false;
    }
    boolean byDefault = !request.hasDeadQueue() && !queue.getDeadQueue().isEmpty();
    String namespace =
        checkNew(request, byDefault ? checks.known(queue.getDeadQueue()) : null, access);
    DefinitionChanges.checkUnchanged(queue, null);
    boolean missing = checks.isDeadQueueMissing(queue, namespace, "", access, checks::known);
    QueueDefinition definition = newDefinition(request, queue, access);
    creates.quotas().checkQueues(namespace, missing ? 2 : 1);
    boolean createdDeadQueue = missing && createDeadQueue(queue.getDeadQueue(), namespace, access);
    DefinitionResult result = creates.create(name, namespace, definition);
    if (result == DefinitionResult.EXISTS) {
      return false;
    }
    if (result != DefinitionResult.DONE && createdDeadQueue) {
      var _ = definitions.delete(queue.getDeadQueue(), true, deadline());
    }
    Refusals.changed(name, result, "");
    return true;
  }

  /// Unlike `queues.create`, this call does not require an expire timeout, so giving one is a
  /// choice.
  private QueueDefinition newDefinition(
      QueuesPutRequest request, QueueInfo queue, CallAccess access) {
    QueueDefinition definition = creates.definition(queue, access);
    boolean expiryChosen =
        request.hasExpireTimeout()
            && definition.expireTimeout().equals(DeadLetterRule.DEFAULT_EXPIRY);
    return definition.withDeadQueue(
        definition.deadQueue(), new DeadLetterRule(definition.dropsDead(), false, expiryChosen));
  }

  /// Checks the name and the namespace of a new queue, and returns the namespace.
  ///
  /// @param dead its default dead-letter queue, if that exists
  private String checkNew(QueuesPutRequest request, @Nullable QueueRecord dead, CallAccess access) {
    String namespace = Namespaces.orDefault(request.getNamespace());
    access.checkChosen(namespace, request.getQueueName());
    creates.namespaces().checkExists(namespace);
    QueueChecks.newName("queue name", request.getQueueName());
    // The default name must not send dead items to someone else's queue that has that name.
    if (!request.hasDeadQueue() && dead != null && !dead.namespace().equals(namespace)) {
      throw Refusals.invalidField(
          "dead_queue is invalid; '" + dead.name() + "' belongs to another namespace",
          "dead_queue",
          "name a dead_queue instead of the default");
    }
    return namespace;
  }

  private QueueDefinition checkNewDeadQueue(String name, String namespace, CallAccess access) {
    access.check(Permission.QUEUE_CREATE, namespace, name);
    return creates.definition(QueueDeclaration.newDeadQueue(name, namespace), access);
  }

  /// @return false if another call has created it meanwhile
  private boolean createDeadQueue(String name, String namespace, CallAccess access) {
    DefinitionResult result =
        creates.create(name, namespace, checkNewDeadQueue(name, namespace, access));
    if (result == DefinitionResult.EXISTS) {
      return false;
    }
    Refusals.changed(name, result, "");
    return true;
  }

  private QueuesPutResponse update(QueueDeclaration declaration, CallAccess access) {
    String name = declaration.request().getQueueName();
    DefinitionChanges.Stored stored =
        changes.store(name, before -> changed(before, declaration, access));
    if (stored.result() == DefinitionResult.UNCHANGED) {
      // This keeps the audit log from getting a line each time that a process starts.
      access.markDryRun();
      return QueueDeclaration.UNCHANGED;
    }
    Refusals.changed(name, stored.result(), "");
    return QueueDeclaration.UPDATED.toBuilder().addAllWarnings(stored.warnings()).build();
  }

  /// Returns the new definition, after creating its dead-letter queue if necessary. Returns empty
  /// if nothing has to change.
  private Optional<QueueDefinition> changed(
      QueueRecord stored, QueueDeclaration declaration, CallAccess access) {
    Optional<Change> change = checkChange(stored, declaration, access, checks::known);
    if (change.isPresent() && change.get().lacksDeadQueue()) {
      String deadQueue = change.get().definition().deadQueue();
      creates.quotas().checkQueues(stored.namespace(), 1);
      creating.run(deadQueue, () -> createDeadQueue(deadQueue, stored.namespace(), access));
    }
    return change.map(Change::definition);
  }

  private Optional<Change> checkChange(
      QueueRecord stored,
      QueueDeclaration declaration,
      CallAccess access,
      Function<String, @Nullable QueueRecord> lookup) {
    String name = stored.name();
    QueueDefinition before = queues.queues().effective(name, stored.definition());
    Change change = changes.check(stored, before, declaration.changes(), access, lookup);
    boolean isUnchanged =
        access.may(Permission.QUEUE_UPDATE, stored.namespace(), name)
            ? change.definition().equals(before)
            : withoutChoices(name, change.definition()).equals(withoutChoices(name, before));
    if (isUnchanged && !change.lacksDeadQueue()) {
      return Optional.empty();
    }
    access.check(Permission.QUEUE_UPDATE, stored.namespace(), name);
    return Optional.of(change);
  }

  /// A stored queue may lack the [DeadLetterRule] of the request that created it. A worker that
  /// repeats this request at each start must not be refused, even if it may not change the queue.
  private QueueDefinition withoutChoices(String name, QueueDefinition definition) {
    String deadQueue = definition.deadLetters().automaticDeadQueue() ? "" : definition.deadQueue();
    return queues
        .queues()
        .effective(name, definition.withDeadQueue(deadQueue, DeadLetterRule.NONE));
  }

  private long deadline() {
    return changes.deadlines().ofDefinition();
  }
}
