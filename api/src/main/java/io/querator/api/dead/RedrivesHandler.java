package io.querator.api.dead;

import io.querator.api.CallAccess;
import io.querator.api.CallHandler;
import io.querator.api.QueueLookup;
import io.querator.api.Refusals;
import io.querator.api.RequestContext;
import io.querator.api.field.Deadlines;
import io.querator.client.Limits;
import io.querator.client.message.RedrivesListRequest;
import io.querator.client.message.RedrivesListResponse;
import io.querator.client.message.RedrivesStopRequest;
import io.querator.client.message.Reply;
import io.querator.service.ServedQueue;
import io.querator.service.catalog.QueueDefinitions;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.Redrive;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Handles `redrives.list` and `redrives.stop`.
public record RedrivesHandler(QueueLookup queues, Deadlines deadlines, QueueDefinitions definitions)
    implements CallHandler<RedrivesListRequest, RedrivesListResponse> {
  private record Named(String queue, Redrive redrive) {}

  @Override
  public RedrivesListResponse handle(RedrivesListRequest request, RequestContext context) {
    Collection<ServedQueue> wanted =
        request.getDeadQueue().isEmpty()
            ? queues.shown(context.access())
            : List.of(queues.find(request.getDeadQueue(), context.access()));
    if (request.getLimit() < 0) {
      throw Refusals.invalid("limit is invalid; limit cannot be negative");
    }
    RedrivesListResponse.Builder response = RedrivesListResponse.newBuilder();
    wanted.stream()
        .flatMap(RedrivesHandler::of)
        .sorted(Comparator.comparing((Named one) -> one.redrive().startedAt()).reversed())
        .limit(request.getLimit() == 0 ? Limits.LIST_LIMIT_DEFAULT : request.getLimit())
        .forEach(one -> response.addItems(RedriveMessages.message(one.queue(), one.redrive())));
    return response.build();
  }

  private static Stream<Named> of(ServedQueue queue) {
    Redrive redrive = queue.record().definition().redrive();
    return redrive == null ? Stream.empty() : Stream.of(new Named(queue.name(), redrive));
  }

  public Reply stop(RedrivesStopRequest request, CallAccess access) {
    ServedQueue queue = queues.find(request.getDeadQueue(), access);
    return Refusals.changed(
        queue.name(),
        definitions.update(queue.name(), this::stopped, deadlines.ofDefinition()),
        "");
  }

  private QueueDefinition stopped(QueueDefinition before) {
    Redrive redrive = before.redrive();
    return redrive == null || !redrive.isRunning()
        ? before
        : before.withRedrive(
            redrive.with(redrive.progress().ended(deadlines.calendar().instant(), true)));
  }
}
