package io.querator.connectors.sqs;

import static io.querator.connectors.sqs.SqsTestQueue.each;
import static io.querator.connectors.sqs.SqsWire.map;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Message;
import io.querator.access.AccessData;
import io.querator.api.AccessObserver;
import io.querator.api.Api;
import io.querator.api.CallAccess;
import io.querator.api.CallFilter;
import io.querator.api.CallHandler;
import io.querator.api.CallHandlers;
import io.querator.api.CallObserver;
import io.querator.api.Caller;
import io.querator.api.Disconnect;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestBody;
import io.querator.api.RequestContext;
import io.querator.api.codec.Encoded;
import io.querator.api.outbox.LocalOutboxes;
import io.querator.api.push.LocalPush;
import io.querator.api.quota.Quotas;
import io.querator.api.route.Forwarding;
import io.querator.api.wiring.Wiring;
import io.querator.client.Call;
import io.querator.cluster.NodeId;
import io.querator.service.TestService;
import io.querator.storage.memory.MemoryAccessLog;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// What the adapter does when native calls fail as they do during a failover. It runs on real
/// partitions in memory, without HTTP, and each test says which calls fail.
class SqsFailuresIT {
  private enum Fault {
    NONE,
    /// The call is executed, but its outcome is reported as unknown.
    LOST_RESPONSE,
    /// The call is not executed, and its outcome is reported as unknown.
    LOST_REQUEST,
    OVERLOAD
  }

  @AutoClose private final TestService service = new TestService();
  @AutoClose private final Quotas quotas;
  private final SqsAdapter adapter;

  /// What happens to the next native calls.
  private final Deque<Fault> faults = new ArrayDeque<>();

  private boolean disconnected;

  SqsFailuresIT() {
    AccessData access = new AccessData(new MemoryAccessLog(), List::of, InstantSource.system());
    quotas = new Quotas(access, service.node.queues(), service.node.clock(), Map::of);
    CallHandlers handlers =
        Wiring.handlers(
            service.node,
            new NoOtherNodes(),
            access,
            quotas,
            LocalOutboxes.NONE,
            LocalPush.OFF,
            List.of(),
            new Faulty());
    Api api =
        new Api(
            handlers,
            () -> true,
            new Api.Policy(() -> {}, 10, CallObserver.NONE, AccessObserver.NONE));
    SqsAdapter.Backend backend =
        new SqsAdapter.Backend(
            api, Wiring.queueDirectory(service.node), new SqsSettings(null, "000000000000", "a"));
    adapter = new SqsAdapter(_ -> _ -> Caller.ANYONE, () -> backend, (_, _) -> {});
    service.started();
  }

  private JsonNode call(String action, String queue, Object... parameters) {
    Map<String, Object> all = map(parameters);
    all.putAll(map("QueueUrl", queue, "QueueName", queue));
    byte[] body = new ObjectMapper().valueToTree(all).toString().getBytes(UTF_8);
    SqsResponse response = adapter.answer(new Request(action, body)).orElseThrow();
    Encoded encoded = (Encoded) response.body();
    return SqsWire.json(new String(encoded.buffer(), 0, encoded.length(), UTF_8));
  }

  private String create(String queue) {
    Map<String, Object> fifo = map("FifoQueue", "true", "ContentBasedDeduplication", "true");
    call("CreateQueue", queue, "Attributes", queue.endsWith(".fifo") ? fifo : map());
    return queue;
  }

  private JsonNode send(String queue, String body) {
    return call("SendMessage", queue, "MessageBody", body, "MessageGroupId", "g");
  }

  private JsonNode receive(String queue) {
    return call("ReceiveMessage", queue, "MaxNumberOfMessages", 10, "VisibilityTimeout", 3_600)
        .path("Messages");
  }

  /// A handle of a message that is still in flight although its first visibility timeout is over,
  /// as after an extension.
  private String overdueHandle(String queue) {
    String handle = SqsTestQueue.handle(receive(queue).get(0));
    return new ReceiptHandle(ReceiptHandle.parse(handle).id(), 0).text();
  }

  @Test
  void repeatsASendWithAnUnknownOutcomeOnlyOnAFifoQueue() {
    String fifo = create("a.fifo");
    String standard = create("a");

    faults.add(Fault.LOST_RESPONSE);
    JsonNode repeated = send(fifo, "once");
    faults.add(Fault.LOST_RESPONSE);
    JsonNode unknown = send(standard, "once");

    assertThat(each(receive(fifo), "MessageId"))
        .containsExactly(repeated.path("MessageId").asText());
    assertThat(unknown.path("__type").asText()).isEqualTo("com.amazonaws.sqs#InternalError");
    assertThat(each(receive(standard), "Body")).containsExactly("once");
  }

  @Test
  void doesNotCallAFifoHandleExpiredThatItsOwnFirstAttemptHasUsed() {
    String queue = create("a.fifo");
    send(queue, "a");

    String first = overdueHandle(queue);
    faults.add(Fault.LOST_RESPONSE);
    JsonNode changed =
        call("ChangeMessageVisibility", queue, "ReceiptHandle", first, "VisibilityTimeout", 0);
    String second = overdueHandle(queue);
    faults.add(Fault.LOST_RESPONSE);
    JsonNode deleted = call("DeleteMessage", queue, "ReceiptHandle", second);

    assertThat(changed).isEmpty();
    assertThat(deleted).isEmpty();
    assertThat(call("DeleteMessage", queue, "ReceiptHandle", second).path("message").asText())
        .endsWith("The receipt handle has expired.");
  }

  @Test
  void repeatsAReceiveOnlyForAClientThatIsStillConnected() {
    String queue = create("a");
    send(queue, "a");

    disconnected = true;
    faults.add(Fault.LOST_REQUEST);
    JsonNode abandoned = receive(queue);
    disconnected = false;
    faults.add(Fault.LOST_REQUEST);
    JsonNode repeated = receive(queue);

    assertThat(abandoned).isEmpty();
    assertThat(each(repeated, "Body")).containsExactly("a");
  }

  @Test
  void failsAWholeBatchOnlyIfNoneOfItWasExecuted() {
    String queue = create("a");
    List.of("1", "2", "3").forEach(body -> send(queue, body));
    List<Map<String, Object>> entries = new ArrayList<>();
    for (JsonNode message : receive(queue)) {
      String body = message.path("Body").asText();
      entries.add(
          map(
              "Id",
              body,
              "ReceiptHandle",
              SqsTestQueue.handle(message),
              "VisibilityTimeout",
              body + "000"));
    }

    faults.add(Fault.OVERLOAD);
    JsonNode none = call("ChangeMessageVisibilityBatch", queue, "Entries", entries);
    faults.addAll(List.of(Fault.NONE, Fault.OVERLOAD));
    JsonNode some = call("ChangeMessageVisibilityBatch", queue, "Entries", entries);

    assertThat(none.path("__type").asText()).isEqualTo("com.amazonaws.sqs#RequestThrottled");
    assertThat(each(some.path("Successful"), "Id")).containsExactly("1");
    assertThat(each(some.path("Failed"), "Code"))
        .containsExactly("RequestThrottled", "RequestThrottled");
  }

  @Test
  void returnsTheHandleOfAMoveTaskThatItsOwnFirstAttemptHasStarted() {
    String dead = create("dead");
    String arn = "arn:aws:sqs:us-east-1:000000000000:";
    call(
        "CreateQueue",
        "a",
        "Attributes",
        map("RedrivePolicy", new RedrivePolicy(arn + dead, 1).json()));
    for (int i = 0; i < 60; i++) {
      send(dead, "a");
    }

    faults.add(Fault.LOST_RESPONSE);
    JsonNode started =
        call(
            "StartMessageMoveTask",
            dead,
            "SourceArn",
            arn + dead,
            "DestinationArn",
            arn + "a",
            "MaxNumberOfMessagesPerSecond",
            1);

    JsonNode listed = call("ListMessageMoveTasks", dead, "SourceArn", arn + dead);
    assertThat(started.path("TaskHandle").asText())
        .isNotEmpty()
        .isEqualTo(listed.at("/Results/0/TaskHandle").asText());
  }

  @Test
  void doesNotMissAPermissionThatItsOwnFirstAttemptHasRemoved() {
    call("CreateQueue", "a", "Attributes", map("Policy", "{\"Statement\":{\"Sid\":\"own\"}}"));

    faults.add(Fault.LOST_RESPONSE);

    assertThat(call("RemovePermission", "a", "Label", "own")).isEmpty();
  }

  private final class Faulty implements CallFilter {
    @Override
    public <Q extends Message, A extends Message> CallHandler<Q, A> around(
        Call<Q, A> call, CallHandler<Q, A> handler) {
      return (request, context) ->
          switch (requireNonNullElse(faults.poll(), Fault.NONE)) {
            case NONE -> handler.handle(request, context);
            case LOST_RESPONSE -> {
              var _ = handler.handle(request, context);
              throw Refusals.perhapsDone();
            }
            case LOST_REQUEST -> throw Refusals.perhapsDone();
            case OVERLOAD -> throw Refusals.overloaded();
          };
    }
  }

  private static final class NoOtherNodes implements Forwarding {
    @Override
    public <A extends Message> A forward(NodeId node, Forward<A> forward) {
      throw new AssertionError("forwarded to " + node);
    }

    @Override
    public <E extends Message> void forwardList(
        NodeId node, Forward<?> forward, E element, Consumer<E> elements) {
      throw new AssertionError("forwarded to " + node);
    }
  }

  /// A request of the JSON protocol.
  private final class Request implements SqsRequest, Disconnect {
    private final String action;
    private final byte[] body;

    Request(String action, byte[] body) {
      this.action = action;
      this.body = body;
    }

    @Override
    public String method() {
      return "POST";
    }

    @Override
    public String path() {
      return "/";
    }

    @Override
    public String query() {
      return "";
    }

    @Override
    public @Nullable String header(String name) {
      return name.equals("X-Amz-Target") ? "AmazonSQS." + action : null;
    }

    @Override
    public List<String> rawHeaders(String name) {
      return Stream.ofNullable(header(name)).toList();
    }

    @Override
    public boolean isEncrypted() {
      return false;
    }

    @Override
    public String connection() {
      return "127.0.0.1:1";
    }

    @Override
    public void checkOrigin() {}

    @Override
    public RequestBody readBody() {
      return new RequestBody(body, body.length, null);
    }

    @Override
    public RequestContext context(Caller caller) {
      return RequestContext.of(caller).withDisconnect(this);
    }

    @Override
    public void refused(Caller caller, @Nullable CallAccess access, ReplyException why) {
      throw new AssertionError(why);
    }

    @Override
    public void onDisconnect(Runnable listener) {
      if (disconnected) {
        listener.run();
      }
    }

    @Override
    public void onUnanswered(Runnable listener) {}
  }
}
