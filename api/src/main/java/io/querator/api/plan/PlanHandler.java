package io.querator.api.plan;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.quota.Quotas;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.ReplyCode;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.PlannedPut;
import io.querator.client.message.QueuesPlanRequest;
import io.querator.client.message.QueuesPlanResponse;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.QueueRecord;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// Handles `queues.plan`, which checks a series of put calls and reports what they would change.
///
/// A dry run of each single call would not be enough. A schedule can belong to a queue that an
/// earlier put creates, and several queues can exceed a quota together. The puts therefore share a
/// [Draft].
public final class PlanHandler implements CallHandler<QueuesPlanRequest, QueuesPlanResponse> {
  private static final int PUTS_MAX = 50_000;
  private static final int DIFFERENCES_MAX = 5_000;
  private static final int WARNING_CHARS_MAX = 1 << 20;
  private static final Duration CATALOGUE_TIMEOUT = Duration.ofSeconds(10);

  private final QueueLookup queues;
  private final Supplier<Draft> drafts;
  private final List<Kind<?>> kinds;

  private record Kind<Q extends Message>(
      Call<Q, ?> call, Function<RequestContext, Planner<Q>> planner) {}

  /// Collects the planners of the put calls.
  public static final class Builder {
    private final List<Kind<?>> kinds = new ArrayList<>();

    public <Q extends Message> Builder on(Call<Q, ?> call, Planner<Q> planner) {
      return withState(call, _ -> planner);
    }

    /// Registers a planner that is created for each request.
    public <Q extends Message> Builder withState(
        Call<Q, ?> call, Function<RequestContext, Planner<Q>> planner) {
      kinds.add(new Kind<>(call, planner));
      return this;
    }

    public PlanHandler build(
        QueueLookup queues, QueueDefinitions definitions, InstantSource calendar, Quotas quotas) {
      return new PlanHandler(queues, () -> new Draft(queues, definitions, calendar, quotas), kinds);
    }
  }

  private PlanHandler(QueueLookup queues, Supplier<Draft> drafts, List<Kind<?>> kinds) {
    this.queues = queues;
    this.drafts = drafts;
    this.kinds = List.copyOf(kinds);
  }

  @Override
  public QueuesPlanResponse handle(QueuesPlanRequest request, RequestContext context) {
    if (request.getPutsCount() == 0
        || context.listed() > PUTS_MAX
        || request.getPutsList().stream().anyMatch(put -> put.getAllFields().size() != 1)) {
      throw Refusals.invalid(
          "puts is invalid; give 1 to 50000 puts, each with one of queue, subscription, schedule and push");
    }
    queues.checkLoaded();
    if (!queues.catchUp(CATALOGUE_TIMEOUT)) {
      throw Refusals.notReady("the queue definitions could not be read in time");
    }
    Plan plan = new Plan(context);
    QueuesPlanResponse.Builder response = QueuesPlanResponse.newBuilder();
    for (PlannedPut put : request.getPutsList()) {
      response.addChanges(plan.add(put, response.getChangesCount()));
    }
    return response.build();
  }

  /// The state of one request.
  private final class Plan {
    private final RequestContext context;
    private final Draft draft = drafts.get();
    private final Map<Class<?>, Function<Message, PlannedChange>> planners = new HashMap<>();
    private final Set<String> refusedQueues = new HashSet<>();
    private int differences;
    private long warningChars;

    Plan(RequestContext context) {
      this.context = context;
      kinds.forEach(this::register);
    }

    private <Q extends Message> void register(Kind<Q> kind) {
      Call<Q, ?> call = kind.call();
      Planner<Q> planner = kind.planner().apply(context);
      planners.put(
          call.request().getClass(),
          message -> {
            @SuppressWarnings("unchecked") // The function is looked up by the message's class.
            Q request = (Q) message;
            if (request.getSerializedSize() > call.bodyLimit().bytes()) {
              throw Refusals.invalid("request body exceeds " + call.bodyLimit().text() + " limit");
            }
            return planner.plan(request, draft, CallAccess.of(context.caller(), call));
          });
    }

    PlannedChange add(PlannedPut put, int index) {
      Message request = (Message) put.getAllFields().values().iterator().next();
      String queue =
          (String) request.getField(request.getDescriptorForType().findFieldByName("queueName"));
      if (refusedQueues.contains(queue)
          || (put.hasSubscription() && refusedQueues.contains(put.getSubscription().getTo()))) {
        return Changes.SKIPPED;
      }
      try {
        return withBoundedWarnings(check(queue, request));
      } catch (ReplyException e) {
        if (e.code() != ReplyCode.BAD_REQUEST && e.code() != ReplyCode.REQUEST_FAILED) {
          Map<String, String> details = new LinkedHashMap<>(e.details());
          details.put("field", "puts[" + index + "]");
          throw new ReplyException(e.code(), e.text(), details);
        }
        if (put.hasQueue()) {
          refusedQueues.add(queue);
        }
        return Changes.refused(e);
      }
    }

    private PlannedChange withBoundedWarnings(PlannedChange change) {
      warningChars += change.getWarningsList().stream().mapToInt(String::length).sum();
      return warningChars <= WARNING_CHARS_MAX || change.getWarningsCount() == 0
          ? change
          : change.toBuilder()
              .clearWarnings()
              .addWarnings("The plan has too many warnings to show these.")
              .build();
    }

    private PlannedChange check(String name, Message request) {
      CallAccess access = context.access();
      access.checkName(name);
      QueueRecord queue = draft.find(name);
      if (queue != null) {
        access.check(queue.namespace(), name);
      }
      PlannedChange change = requireNonNull(planners.get(request.getClass())).apply(request);
      differences += change.getDifferencesCount();
      boolean shown =
          queue != null
              && differences <= DIFFERENCES_MAX
              && access.may(Permission.QUEUE_STATS, queue.namespace(), name);
      return shown ? change : change.toBuilder().clearDifferences().build();
    }
  }
}
