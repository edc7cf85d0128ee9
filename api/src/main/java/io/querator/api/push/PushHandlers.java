package io.querator.api.push;

import static java.util.Objects.requireNonNull;

import io.querator.api.CallAccess;
import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.api.plan.PlanHandler;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.message.Push;
import io.querator.client.message.PushDeleteRequest;
import io.querator.client.message.Reply;
import io.querator.client.push.WebhookSecret;
import io.querator.service.catalog.DefinitionResult;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/// Handles `push.put` and `push.delete`.
public final class PushHandlers {
  /// The cluster consumes the queue on the caller's behalf, so the caller must be allowed to.
  static final List<Permission> OF_CONSUMERS =
      List.of(Permission.QUEUE_LEASE, Permission.QUEUE_COMPLETE, Permission.QUEUE_RETRY);

  private final QueueDefinitions definitions;
  private final QueueLookup queues;
  private final Deadlines deadlines;
  private final PushChecks checks;

  public PushHandlers(
      QueueDefinitions definitions,
      QueueLookup queues,
      Deadlines deadlines,
      AllowedAddresses allowed) {
    this.definitions = definitions;
    this.queues = queues;
    this.deadlines = deadlines;
    checks = new PushChecks(allowed);
  }

  public void register(CallHandlers.Builder calls, PlanHandler.Builder plans) {
    plans.on(Call.PUSH_PUT, new PushPlanner(checks));
    calls.onChange(Call.PUSH_PUT, this::put).onChange(Call.PUSH_DELETE, this::delete);
  }

  /// Whether a caller may call `push.put` for a queue.
  public static boolean mayPut(CallAccess access, String namespace, String queue) {
    return access.may(Permission.QUEUE_UPDATE, namespace, queue)
        && OF_CONSUMERS.stream().allMatch(needed -> access.may(needed, namespace, queue));
  }

  private Push put(Push request, RequestContext context) {
    String name = authorized(request.getQueueName(), context.access());
    String generated = WebhookSecret.generate().text();
    AtomicReference<PushTarget> stored = new AtomicReference<>();
    change(
        name,
        before -> {
          PushTarget target = checks.target(request, before, generated);
          stored.set(target);
          return PushDefinitions.start(before, target);
        });
    PushTarget target = requireNonNull(stored.get());
    Push answer = PushDefinitions.message(name, target);
    return target.secrets().contains(generated)
        ? answer.toBuilder().setSecret(generated).build()
        : answer;
  }

  private Reply delete(PushDeleteRequest request, RequestContext context) {
    String name = authorized(request.getQueueName(), context.access());
    return change(name, before -> before.withPush(null, before.retries(), before.flow()));
  }

  private String authorized(String name, CallAccess access) {
    String namespace = queues.find(name, access).record().namespace();
    OF_CONSUMERS.forEach(needed -> access.check(needed, namespace, name));
    return name;
  }

  /// Writes nothing if nothing changes, because programs repeat their settings at each start.
  private Reply change(String name, UnaryOperator<QueueDefinition> change) {
    DefinitionResult result =
        definitions.updateIfNeeded(
            name,
            stored ->
                Optional.of(change.apply(stored.definition()))
                    .filter(after -> !after.equals(stored.definition())),
            deadlines.ofDefinition());
    return Refusals.changed(name, result, "");
  }
}
