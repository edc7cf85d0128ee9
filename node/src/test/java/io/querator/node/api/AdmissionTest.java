package io.querator.node.api;

import static io.querator.service.AdmissionRules.Verdict.ACCEPT;
import static io.querator.service.AdmissionRules.Verdict.REFUSE;
import static io.querator.service.AdmissionRules.Verdict.WAIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.api.outbox.OutboxCalls;
import io.querator.api.wiring.Wiring;
import io.querator.node.api.TestNode.Answer;
import io.querator.queue.transfer.TransferTargets.Availability;
import io.querator.service.AdmissionRules.Source;
import io.querator.service.AdmissionRules.Verdict;
import io.querator.service.ServedQueue;
import io.querator.service.wiring.NodeService;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Offers an item from every source to a queue in every state that an admission rule looks at.
@Tag("slow")
class AdmissionTest {
  @AutoClose private static final TestNode NODE = new TestNode(new AdminKey());

  private final NodeService service = NODE.service();
  private final OutboxCalls outbox = Wiring.outboxCalls(service, NODE.quotas());

  /// The name of both the queue and its namespace.
  private final String name = "q-" + UUID.randomUUID();

  /// The queue holds two items in each state.
  enum State {
    OPEN(3),
    PAUSED(3),
    QUOTA_FULL(2),
    QUOTA_TWICE_FULL(1);

    private final int quota;

    State(int quota) {
      this.quota = quota;
    }
  }

  /// Returns one verdict for each [State].
  private static List<Verdict> expected(Source source) {
    return switch (source) {
      case PRODUCE -> List.of(ACCEPT, REFUSE, REFUSE, REFUSE);
      case IMPORT -> List.of(ACCEPT, ACCEPT, REFUSE, REFUSE);
      case SCHEDULE, OUTBOX -> List.of(ACCEPT, WAIT, WAIT, WAIT);
      case FOLLOW_UP -> List.of(ACCEPT, ACCEPT, ACCEPT, REFUSE);
      case SUBSCRIPTION -> List.of(ACCEPT, WAIT, ACCEPT, WAIT);
      case OUTGOING, REDRIVE -> List.of(ACCEPT, WAIT, ACCEPT, ACCEPT);
    };
  }

  static Stream<Arguments> cases() {
    List<State> states = List.of(State.values());
    return Stream.of(Source.values())
        .flatMap(source ->
            states.stream()
                .map(state ->
                    Arguments.of(source, state, expected(source).get(states.indexOf(state)))));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void appliesEveryRuleToEverySource(Source source, State state, Verdict expected) {
    ServedQueue queue = queueIn(state);

    Verdict observed = offer(source, queue, state);

    assertThat(observed).isEqualTo(expected);
    if (expected != ACCEPT) {
      assertThat(service.admission().decide(queue, source, 1).verdict()).isEqualTo(expected);
    }
  }

  @Test
  void acceptsAPartOfABatchOnlyFromAnOutbox() {
    queueIn(State.OPEN);

    assertThat(post("queue.produce", "{'queue_name':'$','items':[{},{}]}").message())
        .contains("allows 3 items");
    assertThat(outbox.reserve(name, 2)).isEqualTo(1);
  }

  private ServedQueue queueIn(State state) {
    call("namespaces.create", "{'name':'$'}");
    call("queues.put", "{'queue_name':'$','namespace':'$'}");
    call("queue.produce", "{'queue_name':'$','items':[{},{}]}");
    call("namespaces.update", "{'name':'$','quota':{'items':" + state.quota + "}}");
    if (state == State.PAUSED) {
      call("queue.pause", "{'queue_name':'$','produce':true}");
    }
    return requireNonNull(service.queues().find(name));
  }

  /// Makes the call that the source makes. `RedrivesTest` shows that a redrive asks the rules.
  private Verdict offer(Source source, ServedQueue queue, State state) {
    String oneItem = "{'queue_name':'$','items':[{}]}";
    return switch (source) {
      case PRODUCE -> verdict(post("queue.produce", oneItem), state);
      case IMPORT -> verdict(post("storage/items.import", oneItem), state);
      case FOLLOW_UP -> verdict(splitOneItem(), state);
      case SCHEDULE -> verdict(service.runs().admits(name));
      case OUTBOX ->
          verdict(!outbox.find(name).orElseThrow().paused() && outbox.reserve(name, 1) == 1);
      case SUBSCRIPTION ->
          verdict(service.transfers().partitionForCopies(name, queue.anchor()) >= 0);
      case OUTGOING ->
          verdict(service.transfers().availability(name, queue.anchor()) == Availability.OPEN);
      case REDRIVE -> service.admission().decide(queue, source, 1).verdict();
    };
  }

  private Answer splitOneItem() {
    String lease = "{'queue_name':'$','client_id':'w','batch_size':1,'request_timeout':'1m'}";
    String id = call("queue.lease", lease).body().at("/items/0/id").asText();
    return post("queue.split", "{'queue_name':'$','id':'" + id + "','parts':[{}]}");
  }

  private static Verdict verdict(boolean accepted) {
    return accepted ? ACCEPT : WAIT;
  }

  private static Verdict verdict(Answer answer, State state) {
    if (answer.status() == 200) {
      return ACCEPT;
    }
    assertThat(answer.message())
        .startsWith(state == State.PAUSED ? "queue is paused" : "namespace quota exceeded");
    return REFUSE;
  }

  private Answer call(String call, String json) {
    Answer answer = post(call, json);
    assertThat(answer.status()).as("%s", answer.body()).isEqualTo(200);
    return answer;
  }

  /// @param json the request, in which `$` stands for [#name]
  private Answer post(String call, String json) {
    return NODE.postWith(
        "/v1/" + call,
        json.replace("$", name),
        "Authorization",
        "Bearer " + AdminKey.TEXT,
        "Accept",
        "application/json");
  }
}
