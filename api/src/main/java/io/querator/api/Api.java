package io.querator.api;

import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueRetryRequest;
import io.querator.client.release.AddedFields;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The entry point for every call of the API, whichever transport brings it. Thread-safe.
///
/// [#call] does everything that surrounds a call: it checks that the node is serving, bounds the
/// number of concurrent calls, translates [Shorthands], refuses fields that some node does not
/// know, records metrics, and writes the audit log. The handler then checks permissions and quotas,
/// and routes the call to the node that owns the partition. Code inside a node makes a call like
/// this:
///
/// ```java
/// Reply reply = api.call(Call.QUEUE_PRODUCE, request, RequestContext.of(caller));
/// ```
public final class Api {
  private static final String NOT_AUDITED =
      "The change is stored, but may be missing from the audit log, because the node cannot write its log.";

  private final CallHandlers handlers;
  private final BooleanSupplier allNodesAreNew;
  private final Policy policy;
  private final AtomicInteger inFlight = new AtomicInteger();

  /// The checks and observers that are applied to every call. A node has one policy for clients,
  /// and one for other nodes.
  ///
  /// @param servingCheck throws a [ReplyException] while the node is starting or stopping
  /// @param callsMax how many calls may run at a time, including those that wait for items
  public record Policy(
      Runnable servingCheck, int callsMax, CallObserver metrics, AccessObserver audit) {}

  /// @param allNodesAreNew whether every node of the cluster runs this release
  public Api(CallHandlers handlers, BooleanSupplier allNodesAreNew, Policy policy) {
    this.handlers = handlers;
    this.allNodesAreNew = allNodesAreNew;
    this.policy = policy;
  }

  /// Returns an entry point for the node's own calls while it still refuses those of clients.
  public Api whileStarting() {
    return new Api(
        handlers,
        allNodesAreNew,
        new Policy(() -> {}, policy.callsMax(), policy.metrics(), policy.audit()));
  }

  /// Executes a call on the current thread, which may block until the request's timeout.
  ///
  /// @param context used for this call only
  /// @throws ReplyException for every answer other than success
  public <Q extends Message, A extends Message> A call(
      Call<Q, A> call, Q request, RequestContext context) {
    return readAndCall(call, () -> request, context);
  }

  /// Like [#call], for a call whose request is still to be read. A transport uses this form, so
  /// that a call which is refused costs no memory for its body, and a malformed body appears in the
  /// metrics.
  ///
  /// @param reader reads the request, and may add to `context`
  /// @throws ReplyException for every answer other than success
  public <Q extends Message, A extends Message> A readAndCall(
      Call<Q, A> call, Supplier<Q> reader, RequestContext context) {
    long start = System.nanoTime();
    ReplyCode code = ReplyCode.INTERNAL_SERVICE_ERROR;
    try {
      if (inFlight.incrementAndGet() > policy.callsMax()) {
        throw Refusals.overloaded();
      }
      policy.servingCheck().run();
      A answer = execute(call, reader.get(), context);
      code = ReplyCode.OK;
      return policy.audit().record(context.event(call, null))
          ? answer
          : withWarning(answer, NOT_AUDITED, context);
    } catch (ReplyException e) {
      code = e.code();
      boolean _ = policy.audit().record(context.event(call, e));
      throw e;
    } finally {
      context.end();
      inFlight.decrementAndGet();
      policy.metrics().answered(call, code, System.nanoTime() - start);
    }
  }

  private static <A extends Message> A withWarning(
      A answer, String warning, RequestContext context) {
    context.warn(warning);
    return ResponseWarnings.fitInto(answer) ? ResponseWarnings.add(answer, warning) : answer;
  }

  private <Q extends Message, A extends Message> A execute(
      Call<Q, A> call, Q request, RequestContext context) {
    context.begin(call, request);
    boolean isFromClient = context.caller().forwarded() == null;
    Q expanded = isFromClient ? Shorthands.expand(request) : request;
    checkAllNodesKnow(expanded);
    A answer = handlers.of(call).handle(expanded, context);
    context.access().verify();
    return isFromClient ? Shorthands.present(request, answer) : answer;
  }

  /// The call may be forwarded to a node of the previous release, which would ignore added fields.
  private void checkAllNodesKnow(Message request) {
    if (allNodesAreNew.getAsBoolean()) {
      return;
    }
    // Previous release: its nodes get a retry's timeout as the time limit of the forwarded call.
    Optional<String> added =
        AddedFields.CURRENT.usedBy(
            request instanceof QueueRetryRequest retry
                ? retry.toBuilder().clearRequestTimeout().build()
                : request);
    if (added.isPresent()) {
      throw Refusals.tooOld(added.get());
    }
  }

  /// The calls that have a handler.
  public Collection<Call<?, ?>> calls() {
    return handlers.calls();
  }

  /// The type of the elements if the call's answer is a list that can be streamed, see
  /// [RequestContext#streamTo].
  public Optional<Message> streamedElement(Call<?, ?> call) {
    return handlers.streamedElement(call);
  }

  /// How many calls are running, including those that wait for items.
  public int callsInFlight() {
    return inFlight.get();
  }
}
