package io.querator.node.peer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.querator.api.CallAccess;
import io.querator.api.CallMemory;
import io.querator.api.ChangingCalls;
import io.querator.api.Forwarded;
import io.querator.api.MovedException;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.route.Forwarding;
import io.querator.client.Call;
import io.querator.client.Outcome;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.Reply;
import io.querator.cluster.NodeId;
import io.querator.cluster.link.PeerException;
import io.querator.node.peer.PeerClient.ClientHeaders;
import io.querator.node.peer.PeerClient.ForwardedAnswer;
import io.querator.node.peer.PeerClient.ForwardedCall;
import io.querator.node.trace.CallSpan;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.service.routing.PartitionSlot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/// Forwards calls to other nodes through a [PeerClient].
public final class HttpForwarding implements Forwarding {
  /// These refusals mean that the call was not executed, and that another node may accept it.
  private static final Set<RefusalCode> ELSEWHERE =
      EnumSet.of(RefusalCode.MOVED, RefusalCode.STARTING, RefusalCode.STOPPING);

  private final PeerClient client;
  private final MemoryPool pool;
  private final ForwardObserver observer;

  /// Is notified of every forwarded call.
  @FunctionalInterface
  public interface ForwardObserver {
    ForwardObserver NONE = (call, nanos) -> {};

    /// @param nanos the time until the response arrived or the attempt failed
    void forwarded(Call<?, ?> call, long nanos);
  }

  /// @param pool holds the responses of other nodes
  public HttpForwarding(PeerClient client, MemoryPool pool, ForwardObserver observer) {
    this.client = client;
    this.pool = pool;
    this.observer = observer;
  }

  @Override
  public <A extends Message> A forward(NodeId owner, Forward<A> forward) {
    Way way =
        (to, call, timeout) ->
            client.forward(to, call, timeout, new ResponseMemory(() -> memory(forward), timeout));
    try (ForwardedAnswer answer = send(owner, forward, way)) {
      return parsed(forward.call().answer(), answer.body());
    }
  }

  private Reservation memory(Forward<?> forward) {
    CallAccess access = forward.context().access();
    return forward.context().memory().in(pool, new Account(access.namespace(), access.name()));
  }

  @SuppressWarnings("unchecked") // a message's parser returns messages of its type
  private static <M extends Message> M parsed(M type, InputStream body) {
    try {
      return (M) type.getParserForType().parseFrom(body);
    } catch (InvalidProtocolBufferException e) {
      throw unknown();
    }
  }

  @Override
  public <E extends Message> void forwardList(
      NodeId owner, Forward<?> forward, E element, Consumer<E> elements) {
    try (ForwardedAnswer answer = send(owner, forward, client::forwardStreaming)) {
      CodedInputStream in = CodedInputStream.newInstance(answer.body());
      in.setSizeLimit(Integer.MAX_VALUE);
      Reservation memory = memory(forward);
      while (!in.isAtEnd()) {
        if (WireFormat.getTagWireType(in.readTag()) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
          throw new IOException("not a list");
        }
        int length = in.readRawVarint32();
        long cost = MemoryPool.costOf(length);
        CallMemory.reserve(memory, cost);
        elements.accept(element(element, in.readRawBytes(length)));
        memory.shrinkTo(memory.bytes() - cost);
        in.resetSizeCounter();
      }
    } catch (IOException e) {
      // The owner's response was cut off. If our own response has begun, it is cut off too.
      throw unknown();
    }
  }

  @SuppressWarnings("unchecked")
  private static <E extends Message> E element(E type, byte[] bytes)
      throws InvalidProtocolBufferException {
    return (E) type.getParserForType().parseFrom(bytes);
  }

  private interface Way {
    ForwardedAnswer forward(NodeId to, ForwardedCall call, Duration timeout);
  }

  private ForwardedAnswer send(NodeId owner, Forward<?> forward, Way way) {
    RequestContext context = forward.context();
    PartitionSlot slot = forward.slot();
    int index = slot == null ? 0 : slot.index();
    long start = System.nanoTime();
    ForwardedAnswer answer;
    try {
      answer =
          way.forward(
              owner,
              new ForwardedCall(
                  forward.call().path(),
                  context.bodyOf(forward.request()),
                  slot == null ? "" : slot.key().toString(),
                  new ClientHeaders(
                      forward.idempotencyKey(),
                      forward.trace(),
                      CallSpan.forwardTo(owner),
                      ChangingCalls.contains(forward.call().path())
                          ? context.caller().name()
                          : "")),
              context.time().left(forward.timeout()).plus(Forwarded.MARGIN));
    } catch (PeerException e) {
      throw switch (e.kind()) {
        case REFUSED, NOT_EXECUTED, NOT_UNDERSTOOD -> new MovedException(index);
        case UNKNOWN -> unknown();
      };
    } finally {
      observer.forwarded(forward.call(), System.nanoTime() - start);
    }
    if (answer.code() == ReplyCode.OK) {
      return answer;
    }
    try (answer) {
      throw refusal(Reply.parseFrom(answer.body()), answer.code(), index);
    } catch (IOException e) {
      throw new UncheckedIOException("an answer that cannot be read", e);
    }
  }

  private static ReplyException refusal(Reply reply, ReplyCode code, int partition) {
    if (code == ReplyCode.NOT_IMPLEMENTED) {
      // The owner runs an older version. The upgrade will soon move its partitions elsewhere.
      return new MovedException(partition);
    }
    ReplyException refusal = new ReplyException(code, reply.getMessage(), reply.getDetailsMap());
    return refusal.why().filter(ELSEWHERE::contains).isPresent()
        ? new MovedException(partition)
        : refusal;
  }

  private static ReplyException unknown() {
    return Refusals.storageAway(Outcome.UNKNOWN);
  }
}
