package io.querator.node.contract;

import io.querator.client.Call;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Subscription;
import java.util.Collections;
import java.util.List;

/// The checks of results, follow-ups, joins and subscriptions, for [Contract].
///
/// [ContractIT] merges invalid requests that change different fields. Some requests here therefore
/// repeat a valid field, to prevent a merge that would lead to another error.
///
/// @param keeping a queue with `keep` and a subscription
/// @param grouped the id of a leased item of the group `g` in `keeping`
public record ChainRules(
    String keeping, String topic, String grouped, CheckpointRules checkpoints) {
  private static final String NUL = " is invalid; cannot contain a NUL character";
  private static final String SOON =
      " is invalid; time: invalid duration \"soon\" - expected format: 30s, 5m or 24h";

  public static ChainRules prepare(TestServer server) {
    ChainCalls calls = new ChainCalls(server.client());
    String keeping = calls.keeping();
    calls.produce(keeping, QueueProduceItem.newBuilder().setGroup("g"));
    calls
        .client()
        .subscribe(Subscription.newBuilder().setQueueName(keeping).setTo(calls.queue()).build());
    String topic = calls.queue(request -> request.setTopic(true).setDeadQueue(""));
    return new ChainRules(
        keeping, topic, calls.lease(keeping).item().getId(), CheckpointRules.prepare(calls));
  }

  /// Returns the rules of the calls that only these features have.
  List<Rules> calls(Contract contract) {
    return List.of(
        split(contract),
        checkpoints.checkpoint(contract),
        checkpoints.batch(contract),
        checkpoints.signal(contract),
        checkpoints.list(contract),
        parts(contract),
        waitFor(contract),
        subscribe(contract),
        contract.onQueue(Call.SUBSCRIPTIONS_LIST, "").build(),
        contract.onQueue(Call.SUBSCRIPTIONS_DELETE, "'name':'none'").build());
  }

  private Rules split(Contract contract) {
    String id = "'id':'" + contract.leased() + "'";
    Rules.Builder rules = contract.onQueue(Call.QUEUE_SPLIT, "'partition':0," + id);
    Contract.impossiblePartition(targets(rules, "parts", "{'parts':[%s]}"));
    Contract.workerTimeout(rules);
    text(rules, "memo", 4096, "{'memo':'%s'}");
    Contract.delay(rules, "timeout", "{'timeout':'%s'}")
        .refuses("timeout is invalid; cannot be less than '1s'", "{'timeout':'999ms'}")
        .and(more -> CheckpointRules.waits(more, contract))
        .refuses(
            "parts is invalid; a part cannot be unique",
            "{" + id + ",'parts':[{'unique_key':'k'}]}",
            "{" + id + ",'parts':[{'group':'g','replace':true}]}")
        .refuses(
            "parts is invalid; a part cannot wait in the group of its own item",
            "{'queue_name':'%s','id':'%s','parts':[{'group':'g'}]}".formatted(keeping, grouped));
    return contract.ids(rules, "split", "'id':'%s'").build();
  }

  private static Rules parts(Contract contract) {
    Rules.Builder rules = contract.onQueue(Call.QUEUE_PARTS, "'id':'" + contract.leased() + "'");
    return Contract.malformedIds(rules, "'id':'%s'")
        .refuses("limit is invalid; must be 0 to 1000", "{'limit':-1}", "{'limit':1001}")
        .refuses("pivot is invalid; cannot be negative", "{'pivot':-1}")
        .refuses("pivot is invalid; cannot be given with 'summary'", "{'pivot':1,'summary':true}")
        .refuses(
            "state is invalid; must be one of 'dead', 'missing', 'failed', 'retrying', 'cancelling', 'leased', 'waiting_for_parts', 'waiting_for_signal', 'sleeping', 'delayed', 'waiting', 'outgoing', 'reporting', 'unknown', 'gone', 'cancelled', 'completed'",
            "{'state':'slow'}")
        .refuses(
            "invalid storage id; '" + Contract.FOREIGN_ID + "' does not exist",
            "{'id':'" + Contract.FOREIGN_ID + "'}")
        .build();
  }

  private Rules waitFor(Contract contract) {
    Rules.Builder rules = onKeeping(contract, Call.QUEUE_WAIT, "'id':'" + grouped + "'");
    Contract.malformedIds(rules, "'id':'%s'");
    duration(rules, "request timeout", "request_timeout", "15m0s", "15m1s");
    return keepsNothing(rules, contract).build();
  }

  private Rules subscribe(Contract contract) {
    Rules.Builder rules =
        onKeeping(contract, Call.SUBSCRIPTIONS_PUT, "'to':'" + contract.dead() + "'")
            .refuses("to is invalid; cannot be empty", "{'to':null}");
    target(rules, "to", "{'to':'%s'}");
    text(rules, "name", 512, "{'name':'%s'}")
        .refuses(
            "name is invalid; cannot contain control and format characters, which nobody sees, found U+200B",
            "{'name':'a\\u200b'}");
    text(rules, "kinds", 4096, "{'kinds':['%s']}")
        .refuses(
            "until is invalid; must be later than 'since'",
            "{'since':'2030-01-01T00:00:00Z','until':'2030-01-01T00:00:00Z'}")
        .refuses("to is invalid; '" + topic + "' is a topic", "{'to':'" + topic + "'}")
        .refuses(
            "to is invalid; a queue is copied into itself only with an until in the past",
            "{'queue_name':'%s','to':'%1$s'}".formatted(keeping),
            "{'queue_name':'%s','to':'%1$s','until':'9000-01-01T00:00:00Z'}".formatted(keeping));
    return keepsNothing(rules, contract).build();
  }

  private Rules.Builder onKeeping(Contract contract, Call<?, ?> call, String more) {
    // Of two values of a field, the later one counts.
    return contract.onQueue(call, "'queue_name':'" + keeping + "'," + more);
  }

  static Rules.Builder keepsNothing(Rules.Builder rules, Contract contract) {
    return rules.refuses(
        "queue keeps nothing; set keep on '" + contract.queue() + "'",
        "{'queue_name':'" + contract.queue() + "'}");
  }

  // Checks in other calls

  Rules.Builder notTopic(Rules.Builder rules) {
    return rules.refuses(
        "queue is a topic; subscribe a queue to '" + topic + "'", "{'queue_name':'" + topic + "'}");
  }

  /// The checks of `done` that the receiving node makes.
  static Rules.Builder then(Rules.Builder rules, String leased) {
    return targets(rules, "then", "{'ids':null,'done':[{'id':'" + leased + "','then':[%s]}]}");
  }

  /// The checks of `done` that the owner makes.
  static Rules.Builder results(Rules.Builder rules, String leased) {
    String id = "'id':'" + leased + "'";
    return text(rules, "result", 65536, "{'ids':null,'done':[{" + id + ",'result':'%s'}]}")
        .refuses(
            "done is invalid; '" + leased + "' is listed twice",
            "{'ids':null,'done':[{%s},{%1$s}]}".formatted(id));
  }

  /// @param creates whether the call creates a queue instead of updating one
  Rules.Builder definition(Rules.Builder rules, boolean creates) {
    String asTopic = creates ? "'topic':true" : "'queue_name':'" + topic + "','dead_queue':null";
    return duration(rules, "keep", "keep", "87600h0m0s", "87600h0m1s")
        .refuses(
            "keep is invalid; a topic keeps its items for at least '1m'",
            "{" + asTopic + ",'keep':'59s'}")
        .refuses(
            "flow is invalid; a topic has no flow control, set it on the queues that subscribe",
            "{" + asTopic + ",'flow':{'patience':'1s'}}")
        .refuses(
            "strict_order is invalid; a topic's items do not fail, set it on the queues that subscribe",
            "{" + asTopic + ",'strict_order':true}");
  }

  Rules.Builder subscribed(Rules.Builder rules) {
    return rules.refuses(
        "keep is invalid; delete the subscriptions of the queue first",
        "{'queue_name':'" + keeping + "','dead_queue':null,'keep':'0s'}");
  }

  static Rules.Builder duration(
      Rules.Builder rules, String name, String field, String max, String tooLong) {
    String with = "{'" + field + "':'%s'}";
    return rules
        .refuses(name + SOON, with.formatted("soon"))
        .refuses(name + " is invalid; cannot be negative", with.formatted("-1s"))
        .refuses(
            "%s is invalid; maximum is '%s' but '%s' was requested".formatted(name, max, tooLong),
            with.formatted(tooLong));
  }

  /// @param with has `%s` for the text
  static Rules.Builder text(Rules.Builder rules, String name, int bytesMax, String with) {
    return rules
        .refuses(
            name + " is invalid; cannot be greater than '" + bytesMax + "' bytes",
            with.formatted("é".repeat(bytesMax / 2) + "a"))
        .refuses(name + NUL, with.formatted("a\\u0000"));
  }

  /// @param with has `%s` for the items
  private static Rules.Builder targets(Rules.Builder rules, String name, String with) {
    rules.refuses(
        name + " is invalid; max_items is 10000 but received 10001",
        with.formatted(String.join(",", Collections.nCopies(10_001, "{}"))));
    return target(rules, name, with.formatted("{'queue_name':'%s'}"));
  }

  private static Rules.Builder target(Rules.Builder rules, String name, String with) {
    return text(rules, name + " queue name", 512, with)
        .refuses(name + " is invalid; no such queue named 'missing'", with.formatted("missing"));
  }
}
