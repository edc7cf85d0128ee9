package io.querator.node.contract.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.protobuf.Message;
import io.querator.client.Call;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.Reply;
import io.querator.node.api.Documented;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ChainRules;
import io.querator.node.contract.Contract;
import io.querator.node.contract.Encoding;
import io.querator.node.contract.Rules;
import io.querator.node.contract.Rules.Rule;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestQueue;
import io.querator.node.contract.TestServer;
import io.querator.node.contract.Times;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs every validation rule of [Contract] against a server. Each rule is broken alone in all
/// encodings, and then together with every later rule, where the earlier rule's error must win.
@ExtendWith(SharedServer.class)
class ContractIT {
  /// What only a server in trouble answers, and is tested where that is made.
  private static final List<String> TROUBLE =
      List.of(
          "http request is invalid; <what>",
          "Internal Error",
          "service is starting; try again later",
          "service is shutting down",
          "queue is shutting down",
          "queue is overloaded; try again later",
          "internal error, try your request again",
          "partition not available; partition '<p>' is failing, retry again",
          "partition not found; partition '<p>' may have moved, retry again",
          "request timeout; the request was not finished in time, try again",
          "request is invalid; the storage refuses its data",
          "invalid queue; there are too many queues",
          "partitions is invalid; every storage has the affinity 0, raise one with storage/backends.update",
          "partitions is invalid; there are too many partitions");

  /// The calls whose follow-ups or parts are checked like the items of a produce request.
  private static final List<Call<?, ?>> ADD_ITEMS =
      List.of(Call.QUEUE_COMPLETE, Call.QUEUE_NEXT, Call.QUEUE_SPLIT);

  private static final List<Documented> ITEM_ERRORS = Documented.shared("newItem");

  private final TestServer server;
  private final String leasedId;
  private final List<Rules> all;

  ContractIT(TestServer server) {
    this.server = server;
    TestQueue queue = server.queue(info -> info.setLeaseTimeout("1h"));
    TestQueue dead = server.queue();
    TestQueue chained = server.queue(info -> info.setDeadQueue(dead.name()));
    queue.produce("leased", "queued");
    QueueLeaseItem leased = queue.leaseOne();
    leasedId = leased.getId();
    queue.produce(queue.produceRequest().addItems(Times.later(TestQueue.item("scheduled"))));
    Contract contract =
        new Contract(
            queue.name(),
            dead.name(),
            chained.name(),
            queue.items().get(1).getId(),
            queue.scheduled().getFirst().getId(),
            leasedId,
            ChainRules.prepare(server));
    all =
        Stream.concat(contract.all().stream(), AccessContract.prepare(server).all().stream())
            .toList();
  }

  @TestFactory
  Stream<DynamicNode> refusesWhatBreaksARule() {
    return eachRule(this::refusal);
  }

  /// Calls are tested side by side, since a node waits 20 ms before it says that something does not
  /// exist. The rules of one call take turns.
  private Stream<DynamicNode> eachRule(BiFunction<Rules, Rule, DynamicTest> test) {
    return all.stream()
        .map(rules ->
            dynamicContainer(call ->
                call.displayName(rules.call().path())
                    .executionMode(ExecutionMode.CONCURRENT)
                    .childExecutionMode(ExecutionMode.SAME_THREAD)
                    .children(rules.inOrder().stream().map(rule -> test.apply(rules, rule)))));
  }

  private DynamicTest refusal(Rules rules, Rule rule) {
    return dynamicTest(
        shortened(rule.message()),
        () -> {
          for (Map<String, JsonNode> breach : rule.breaches()) {
            Message request = rules.request(breach);
            for (Encoding sent : Encoding.values()) {
              byte[] body = sent.encode(request);
              for (Accept accept : Accept.values()) {
                assertRefused(rules.call(), rule, answer(rules, sent, body, accept), accept);
              }
            }
          }
        });
  }

  private Answer answer(Rules rules, Encoding sent, byte[] body, Accept accept) {
    String path = rules.call().path();
    return server
        .api()
        .exchange("POST", path, body, "Content-Type", sent.type(), "Accept", accept.header());
  }

  @TestFactory
  Stream<DynamicNode> checksFollowUpsAndPartsLikeProducedItems() {
    List<Rule> itemRules =
        rulesOf(Call.QUEUE_PRODUCE).inOrder().stream()
            .filter(
                rule -> ITEM_ERRORS.stream().anyMatch(one -> one.is(rule.code(), rule.message())))
            .toList();
    assertThat(itemRules).isNotEmpty();
    return ADD_ITEMS.stream()
        .map(call -> dynamicTest(call.path(), () -> assertRefusesItems(rulesOf(call), itemRules)));
  }

  private Rules rulesOf(Call<?, ?> call) {
    return all.stream().filter(rules -> rules.call().equals(call)).findFirst().orElseThrow();
  }

  private void assertRefusesItems(Rules rules, List<Rule> itemRules) {
    assertThat(Documented.of(rules.call().path())).containsAll(ITEM_ERRORS);
    for (Rule rule : itemRules) {
      for (Map<String, JsonNode> breach : rule.breaches()) {
        JsonNode items = requireNonNull(breach.get("items"));
        assertWins(rules, rule, adding(rules.call(), items), Map.of());
      }
    }
  }

  /// The fields with which the call adds these items.
  private Map<String, JsonNode> adding(Call<?, ?> call, JsonNode items) {
    if (call.equals(Call.QUEUE_SPLIT)) {
      return Map.of("parts", items);
    }
    ArrayNode done = JsonNodeFactory.instance.arrayNode();
    done.addObject().put("id", leasedId).set("then", items);
    return Map.of("ids", NullNode.getInstance(), "done", done);
  }

  @TestFactory
  Stream<DynamicNode> checksInOrder() {
    return eachRule(this::precedence);
  }

  /// The rule wins over every later one that can be broken at the same time.
  private DynamicTest precedence(Rules rules, Rule rule) {
    List<Rule> later =
        rules.inOrder().subList(rules.inOrder().indexOf(rule) + 1, rules.inOrder().size());
    return dynamicTest(
        shortened(rule.message()),
        () -> {
          for (Map<String, JsonNode> breach : rule.breaches()) {
            for (Map<String, JsonNode> others : besides(breach, later)) {
              assertWins(rules, rule, breach, others);
            }
          }
        });
  }

  /// Every breach of `later` rules that leaves `breach` as it is, in as few requests as have room
  /// for them: those of the same field need one each.
  private static List<Map<String, JsonNode>> besides(
      Map<String, JsonNode> breach, List<Rule> later) {
    List<Map<String, JsonNode>> requests = new ArrayList<>(List.of(new HashMap<>()));
    later.stream()
        .flatMap(other -> other.breaches().stream())
        .filter(other -> Collections.disjoint(other.keySet(), breach.keySet()))
        .forEach(other -> withRoomFor(other, requests).putAll(other));
    return requests;
  }

  private static Map<String, JsonNode> withRoomFor(
      Map<String, JsonNode> breach, List<Map<String, JsonNode>> requests) {
    for (Map<String, JsonNode> request : requests) {
      if (Collections.disjoint(request.keySet(), breach.keySet())) {
        return request;
      }
    }
    requests.add(new HashMap<>());
    return requests.getLast();
  }

  private void assertWins(
      Rules rules, Rule rule, Map<String, JsonNode> breach, Map<String, JsonNode> other) {
    Map<String, JsonNode> both = new HashMap<>(other);
    both.putAll(breach);
    Answer answer =
        server.api().send(rules.call(), rules.request(both), Encoding.any(), "application/json");
    assertThat(answer.reply().getMessage()).as("with %s", other).isEqualTo(rule.message());
  }

  private static void assertRefused(Call<?, ?> call, Rule rule, Answer answer, Accept accept) {
    Reply reply = answer.reply();
    assertThat(reply.getMessage()).isEqualTo(rule.message());
    assertThat(reply.getCode()).isEqualTo(rule.code());
    assertThat(answer.status()).isEqualTo(rule.code());
    assertThat(reply.getCodeText()).isEqualTo(ReplyCode.of(rule.code()).orElseThrow().text());
    assertThat(answer.header("Content-Type")).isEqualTo(accept.type());
    assertThat(answer.header("X-Content-Type-Options")).isEqualTo("nosniff");
    if (reply.getMessage().startsWith("invalid storage id") || reply.getMessage().contains("(s)")) {
      assertThat(RefusalCode.of(reply.getDetailsMap())).isEqualTo(reasonOf(rule.message()));
      return; // the ids are in the details of some calls, which has a test of its own
    }
    Map<String, String> details = new HashMap<>(reply.getDetailsMap());
    if (rule.message().matches("(then|result|done) .*")
        && !rule.message().matches(".*(max_items|follow).*")) {
      assertThat(details.remove("ids")).as("the items whose `done` is wrong").isNotEmpty();
    }
    assertThat(details.keySet()).isSubsetOf("reason", "field", "advice", "example");
    if (rule.message().contains(" is invalid; no such queue named")
        && !call.equals(Call.QUEUE_REDRIVE)) {
      assertThat(details).containsEntry("reason", RefusalCode.NO_TARGET.text());
    } else if (rule.code() == ReplyCode.BAD_REQUEST.code()) {
      assertThat(RefusalCode.of(details)).isEqualTo(reasonOf(rule.message()));
    }
  }

  /// Returns the reason that must come with the message of a 400 response.
  private static Optional<RefusalCode> reasonOf(String message) {
    return Map.of(
            "queue does not exist.*",
            RefusalCode.NO_QUEUE,
            "dead_queue does not exist.*",
            RefusalCode.NO_DEAD_QUEUE,
            "invalid queue; '.*",
            RefusalCode.QUEUE_EXISTS,
            "duplicate client id.*",
            RefusalCode.DUPLICATE_CLIENT,
            "invalid (storage id|alias); '.*' does not exist|alias is invalid; no item has.*",
            RefusalCode.NO_ITEM,
            "item.s. cannot be .* is not marked as leased",
            RefusalCode.NOT_LEASED,
            "queue keeps nothing.*",
            RefusalCode.NO_KEEP)
        .entrySet()
        .stream()
        .filter(entry -> message.matches(entry.getKey()))
        .map(Map.Entry::getValue)
        .findAny();
  }

  /// How an answer is asked for.
  private enum Accept {
    JSON("application/json", "application/json"),
    PROTOBUF("application/protobuf", "application/protobuf");

    private final String header;
    private final String type;

    Accept(String header, String type) {
      this.header = header;
      this.type = type;
    }

    String header() {
      return header;
    }

    String type() {
      return type;
    }
  }

  /// The table, the tests of the server in trouble and the description of the API have the same
  /// messages.
  @Test
  void coversExactlyTheDocumentedErrorMessages() {
    for (Rules rules : all) {
      List<Documented> described = new ArrayList<>(Documented.of(rules.call().path()));
      List<String> undescribed = new ArrayList<>();
      List<Documented> met = new ArrayList<>();
      for (Rule rule : rules.inOrder()) {
        List<Documented> same =
            described.stream().filter(one -> one.is(rule.code(), rule.message())).toList();
        if (same.isEmpty()) {
          undescribed.add(rule.message());
        }
        met.addAll(same);
      }
      described.removeAll(met);
      if (ADD_ITEMS.contains(rules.call())) {
        described.removeAll(ITEM_ERRORS);
      }
      described.removeIf(one -> TROUBLE.contains(one.text()) || ELSEWHERE.contains(one.text()));

      assertThat(undescribed).as(rules.call().path()).isEmpty();
      assertThat(described).as(rules.call().path()).isEmpty();
    }
  }

  /// What depends on more than one request, or on the transport.
  private static final List<String> ELSEWHERE =
      List.of(
          "http method '<M>' not allowed; only POST",
          "Accept header '<v>' is invalid format or unrecognized content type, only [application/json,application/protobuf] are supported by this method",
          "no such method; <path>",
          "the lease ran out before it could be delivered; try again, and use a longer lease_timeout if this recurs",
          "ids is invalid; they are from partitions <p> and <p>, send the ids of each lease in a call of their own",
          "queue has changed; read '<n>' again, and repeat your change",
          "headers is invalid; 'push-url' must be below <url or prefixes>",
          "headers is invalid; 'push-keys' must be one or two labels of 1 to 32 characters of a-z and 0-9, such as '2 1'",
          "tenant is invalid; a queue that pushes to prefixes needs one",
          "parts is invalid; a part cannot wait in the group of an item that waits for it, use another group",
          "request body exceeds <limit> limit",
          "Content-Type header '<v>' is invalid format or unrecognized content type",
          "Content-Encoding header '<v>' is not supported; send the body uncompressed, without this header",
          "access denied; '<host>' is not a name of this node, see access.hosts",
          "access denied; the request comes from another site",
          "access denied",
          "last admin key; create another key with all permissions first, or use force",
          "namespace cannot be created; there are too many",
          "user cannot be created; there are too many",
          "api key cannot be created; there are too many",
          "role cannot be created; there are too many",
          "role binding cannot be created; there are too many",
          "expires_at is invalid; not within the years 1 to 9999",
          "invalid authorization header format",
          "api key is invalid",
          "api key does not exist",
          "api key has expired",
          "alias is invalid; must be 1 to 128 visible ASCII characters",
          "alias is invalid; set keep on '<q>'",
          "alias is invalid; give either an id or an alias",
          "invalid alias; '<alias>' does not exist",
          "after_outbox is invalid; it needs 'alias', because an outbox row has no id yet",
          "the job may still be in an outbox; <text>, see `querator doctor`",
          "cancel_parts is invalid; set keep on '<q>'",
          "rerun_step is invalid; <text>",
          "proto: <what>",
          "enqueue_at is invalid; not within the years 1 to 9999",
          "retry_at is invalid; not within the years 1 to 9999",
          "lease_deadline is invalid; not within the years 1 to 9999",
          "expire_deadline is invalid; not within the years 1 to 9999",
          "idempotency key is invalid; the header 'Idempotency-Key' and the field 'idempotency_key' differ",
          "idempotency key is invalid; it has been used for a request with other items",
          "duplicate client id; a client cannot make multiple leased requests to the same queue",
          "request timeout; no items are in the queue, try again",
          "request timeout; there are too many items to search for one that has moved, ask storage/items.find for its present id",
          "request timeout; there are too many items to search for one that has moved, give a longer request_timeout",
          "namespace quota exceeded; '<n>' allows <limit> calls a second, try again later",
          "namespace quota exceeded; '<n>' allows <limit> items, try again later",
          "namespace quota exceeded; '<n>' allows <limit> waiting calls, try again later",
          "invalid queue; namespace '<n>' has too many queues",
          "schedule is invalid; a queue may have 1000 schedules of 4 MiB together",
          "queue is paused; <note>",
          "queue is paused",
          "partition is invalid; the tenant or group of item <i> lies in partition <p>, import it there or use queue.produce",
          "subscription is invalid; a queue can have at most 100",
          "subscription is invalid; '<n>' exists with another to or since: leave out since to continue it, use another name, or delete it first",
          "kinds is invalid; the only wildcard is *, and each kind needs its own entry, but found '<kind>'",
          "since is invalid; the number of partitions changed at '<time>', so a group's items could arrive out of order: start later, or send accept_reordering (--accept-reordering)",
          "<field> is invalid; an empty value would select everything, so give a value or leave the field out",
          "topic is invalid; '<q>' is not a topic, and an existing queue cannot become one: delete it and create it again, or use another name",
          "partitions is invalid; a subscription of '<q>' is behind, and could get a group's items out of order: pause the producers, and repeat the change when it has caught up",
          "time_zone is invalid; 'every' counts from midnight UTC, so for local times use 'cron', such as '0 0 * * *'",
          "item is invalid; give the payload in either 'bytes' or 'utf8'",
          "item is invalid; give the payload in either 'json' or '<field>'",
          "name is invalid; an item cannot have more than '10000' checkpoints or signals",
          "value is invalid; the checkpoints or signals of an item cannot exceed '16777216' bytes",
          "name is invalid; an item cannot have more than '64' unfinished loops",
          "<field> cannot be used; a node of the cluster is too old",
          "of_failed_job is invalid; '<id>' is not the job of a failure handler",
          "checkpoints are gone; the failed job '<id>' was redriven or deleted, or is no longer kept where its handler runs",
          "queue_name is invalid; a pushed queue cannot have failure_handlers, remove them first",
          "failure_handlers is invalid; each entry needs the kind of the jobs that it handles",
          "failure_handlers is invalid; the kind '<kind>' may occur only once",
          "failure_handlers is invalid; the handler for '<kind>' needs a kind of its own",
          "failure_handlers is invalid; a queue cannot have more than '200'",
          "failure_handlers is invalid; a topic's items do not fail, set it on the queues that subscribe",
          "failure_handlers is invalid; set keep on the queue too, such as '24h'",
          "failure_handlers is invalid; a pushed queue cannot have them, consume its dead-letter queue instead",
          "failure_handlers.kind is invalid; cannot be greater than '500' bytes",
          "failure_handlers.handler is invalid; cannot be greater than '512' bytes",
          "keep is invalid; remove the failure_handlers of the queue first",
          "since is invalid; not within the years 1 to 9999",
          "until is invalid; not within the years 1 to 9999",
          "redrive is invalid; '<id>' of '<q>' is under way, wait for its end or use redrives.stop",
          "queue cannot be deleted; '<n>' is not empty, use force",
          "queue cannot be deleted; '<n>' is the dead queue of '<q>', use force");

  private static String shortened(String text) {
    String shown = text.replace("\0", "\\0");
    return shown.length() > 120 ? shown.substring(0, 120) + "…" : shown;
  }
}
