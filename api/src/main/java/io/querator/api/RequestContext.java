package io.querator.api;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.querator.api.codec.Decoded;
import io.querator.client.Call;
import io.querator.client.Placement;
import io.querator.client.message.QueueInfo;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.waiting.Waiter;
import io.querator.service.ServedQueue;
import io.querator.storage.catalog.QueueRecord;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Everything about a call other than its request message: who makes it, how long it may take, and
/// how it is cancelled. A transport fills it in before the handler runs, and handlers only read it,
/// except that they may report a [Placement] and offer a key.
public final class RequestContext {
  private static final int NOT_COUNTED = -1;
  private static final int PARKED_BYTES_MAX = 4 << 10;

  private final Caller caller;
  private final Instant arrival;
  private Duration timeLimit;
  private @Nullable String idempotencyKey;
  private String spanParent = "";
  private String itemTrace = "";
  private @Nullable InetAddress address;
  private String forwardedFor = "";
  private Disconnect disconnect = Disconnect.NEVER;
  private @Nullable Consumer<Message> stream;
  private @Nullable Message decoded;
  private @Nullable RequestBody body;
  private @Nullable Function<QueueRecord, QueueInfo> queueEdit;
  private CallMemory memory = new CallMemory();
  private boolean ownsMemory = true;
  private @Nullable UUID redriveId;
  private int listed = NOT_COUNTED;
  private long named;
  private @Nullable CallTime time;
  private @Nullable CallAccess access;
  private Placement placement = Placement.UNKNOWN;
  private String warning = "";
  private String nextKey = "";

  private RequestContext(Caller caller, Instant arrival) {
    this.caller = requireNonNull(caller, "caller");
    this.arrival = requireNonNull(arrival, "arrival");
    timeLimit = CallTime.limitOf(caller);
  }

  /// The context of a call that begins now.
  public static RequestContext of(Caller caller) {
    return of(caller, Instant.now());
  }

  /// @param arrival when the transport began to receive the request
  public static RequestContext of(Caller caller, Instant arrival) {
    return new RequestContext(caller, arrival);
  }

  /// Ends the call after `limit`, even if the request asks for a longer timeout.
  public RequestContext withTimeLimit(Duration limit) {
    timeLimit = limit;
    return this;
  }

  /// @param key null if there is none
  public RequestContext withIdempotencyKey(@Nullable String key) {
    idempotencyKey = key;
    return this;
  }

  /// Both are values of `traceparent`, or empty. They differ only if the call was forwarded.
  ///
  /// @param spanParent the parent of this node's span
  /// @param itemTrace the trace that is stored with produced items; ignored if it is malformed
  public RequestContext withTrace(String spanParent, String itemTrace) {
    this.spanParent = spanParent;
    this.itemTrace = itemTrace;
    return this;
  }

  /// Says where the call comes from, for the audit log.
  ///
  /// @param forwardedFor the client's address according to proxies, or empty
  public RequestContext withOrigin(@Nullable InetAddress address, String forwardedFor) {
    this.address = address;
    this.forwardedFor = forwardedFor;
    return this;
  }

  /// Lets a call that waits for items end early when the caller cancels it.
  public RequestContext withDisconnect(Disconnect disconnect) {
    this.disconnect = disconnect;
    return this;
  }

  /// Lets the call's reservations outlive the call. The caller must close `kept` when it no longer
  /// needs the answer.
  public RequestContext withMemory(CallMemory kept) {
    memory = kept;
    ownsMemory = false;
    return this;
  }

  /// Chooses the id of the redrive that `queue.redrive` starts, which makes the call safe to
  /// repeat.
  public RequestContext withRedriveId(UUID id) {
    redriveId = id;
    return this;
  }

  /// Keeps the bytes from which the request was decoded, so that forwarding need not encode it
  /// again.
  public RequestContext withBody(Decoded<?> request, RequestBody body) {
    this.body = body;
    decoded = request.message();
    listed = request.listed();
    named = request.named();
    return this;
  }

  /// Passes the elements of a list to `elements` one by one, and leaves the answer empty. This
  /// applies only to calls that have an [Api#streamedElement].
  public RequestContext streamTo(Consumer<Message> elements) {
    stream = elements;
    return this;
  }

  /// Makes `queues.update` compute the new settings from the stored queue, so that concurrent
  /// changes are not overwritten. The request then only names the queue.
  ///
  /// @param edit may run more than once, and an exception from it aborts the update
  public RequestContext withQueueEdit(Function<QueueRecord, QueueInfo> edit) {
    queueEdit = edit;
    return this;
  }

  /// Starts the call's clock, once its request has been read.
  void begin(Call<?, ?> call, Message request) {
    if (access != null) {
      throw new IllegalStateException("a context is for one call only");
    }
    access = CallAccess.of(caller, call);
    time = new CallTime(System.nanoTime(), timeLimit);
    if (listed == NOT_COUNTED) {
      listed =
          request.getDescriptorForType().getFields().stream()
              .filter(field -> field.isRepeated() && !field.isMapField())
              .mapToInt(request::getRepeatedFieldCount)
              .sum();
    }
  }

  void end() {
    // The request must not stay reachable while a slow client reads the response.
    decoded = null;
    body = null;
    if (ownsMemory) {
      memory.close();
    }
  }

  public CallMemory memory() {
    return memory;
  }

  /// Frees the body of a small request that may now wait for minutes. What remains of such requests
  /// is bounded by the limit on calls.
  public void releaseBody() {
    if (decoded != null && decoded.getSerializedSize() <= PARKED_BYTES_MAX) {
      body = null;
      memory.shrinkTo(0);
    }
  }

  /// Creates a lease request whose items count as this call's memory.
  public Waiter waiter(String clientId, int batchSize, @Nullable Duration leaseTimeout) {
    return new Waiter(clientId, batchSize, leaseTimeout, memory::keep);
  }

  /// Gives `lease` back if the call fails after all, or its response cannot be sent.
  public void giveBackIfUnanswered(ServedQueue queue, GiveBack lease) {
    disconnect.onUnanswered(() -> queue.giveBack(lease));
  }

  AccessObserver.Event event(Call<?, ?> call, @Nullable ReplyException refusal) {
    return new AccessObserver.Event(call.path(), caller, access, address, forwardedFor, refusal);
  }

  /// See [#withRedriveId].
  public @Nullable UUID redriveId() {
    return redriveId;
  }

  public Caller caller() {
    return caller;
  }

  /// Returns the permission checks for this call. Every handler must use them.
  public CallAccess access() {
    return requireNonNull(access, "the call has not begun");
  }

  public Instant arrival() {
    return arrival;
  }

  /// How much time the call has left.
  public CallTime time() {
    return requireNonNull(time, "the call has not begun");
  }

  /// How many elements the lists of the request had. This can be more than the message holds,
  /// because a transport stops keeping the elements of a batch that is too large.
  public int listed() {
    return listed;
  }

  /// Whether the request was sent as JSON and had this field, even if its value was empty.
  public boolean isNamed(FieldDescriptor field) {
    return (named & 1L << field.getIndex()) != 0;
  }

  /// The idempotency key that was sent separately from the request message, such as in a header, or
  /// null.
  public @Nullable String idempotencyKey() {
    return idempotencyKey;
  }

  /// The `traceparent` of the caller's span, unchecked, or empty.
  public String spanParent() {
    return spanParent;
  }

  /// The valid `traceparent` to store with produced items, or empty.
  public String itemTrace() {
    return TraceParent.understood(itemTrace);
  }

  /// Notifies the handler when the caller disconnects. Valid until the handler returns.
  public Disconnect disconnect() {
    return disconnect;
  }

  /// See [#withQueueEdit]. Null if the request has the new settings.
  public @Nullable Function<QueueRecord, QueueInfo> queueEdit() {
    return queueEdit;
  }

  public void reportPlacement(Placement reported) {
    placement = reported;
  }

  /// What a transport sends along with a successful answer.
  public Placement placement() {
    return placement;
  }

  public void offerNextKey(String offer) {
    nextKey = offer;
  }

  /// The value of [Placement#NEXT_KEY_HEADER] for a successful answer, or empty.
  public String nextKey() {
    return nextKey;
  }

  void warn(String text) {
    warning = text;
  }

  /// A warning that a transport sends along with a successful answer, or empty.
  public String warning() {
    return warning;
  }

  @Nullable Consumer<Message> stream() {
    return stream;
  }

  /// The body with which `request` is forwarded: the original bytes if it is the request of this
  /// call, and otherwise its Protobuf encoding.
  public RequestBody bodyOf(Message request) {
    if (body != null && request == decoded) {
      return body;
    }
    byte[] bytes = request.toByteArray();
    return new RequestBody(bytes, bytes.length, "application/protobuf");
  }
}
