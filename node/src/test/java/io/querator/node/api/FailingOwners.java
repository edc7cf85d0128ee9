package io.querator.node.api;

import com.google.protobuf.Message;
import io.querator.access.AccessData;
import io.querator.api.AccessObserver;
import io.querator.api.Api;
import io.querator.api.CallFilter;
import io.querator.api.CallObserver;
import io.querator.api.ReplyException;
import io.querator.api.outbox.LocalOutboxes;
import io.querator.api.push.LocalPush;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Forwarding;
import io.querator.api.wiring.Wiring;
import io.querator.cluster.NodeId;
import io.querator.service.wiring.NodeService;
import io.querator.storage.memory.MemoryAccessLog;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// Other nodes that answer each forwarded call with an error.
record FailingOwners(Function<NodeId, ReplyException> errors) implements Forwarding {
  static Api api(NodeService service, Function<NodeId, ReplyException> errors) {
    AccessData access = new AccessData(new MemoryAccessLog(), List::of, InstantSource.system());
    Quotas quotas = new Quotas(access, service.queues(), service.clock(), Map::of);
    return new Api(
        Wiring.handlers(
            service,
            new FailingOwners(errors),
            access,
            quotas,
            LocalOutboxes.NONE,
            LocalPush.OFF,
            List.of(),
            CallFilter.NONE),
        () -> true,
        new Api.Policy(() -> {}, 1, CallObserver.NONE, AccessObserver.NONE));
  }

  @Override
  public <A extends Message> A forward(NodeId node, Forward<A> forward) {
    throw errors.apply(node);
  }

  @Override
  public <E extends Message> void forwardList(
      NodeId node, Forward<?> forward, E element, Consumer<E> elements) {
    throw new UnsupportedOperationException();
  }
}
