package io.querator.node.contract;

import io.querator.client.Call;
import java.util.Collections;

/// The checks of checkpoints, signals and waits, for [Contract].
///
/// @param queue a queue with `keep`, which has the other three items
record CheckpointRules(String queue, String ended, String leased, String waiting) {
  static CheckpointRules prepare(ChainCalls calls) {
    String queue = calls.keeping();
    String ended = calls.produce(queue, "ended");
    calls.complete(calls.lease(queue), "");
    calls.produce(queue, "leased");
    return new CheckpointRules(
        queue, ended, calls.lease(queue).item().getId(), calls.produce(queue, "waiting"));
  }

  Rules checkpoint(Contract contract) {
    Rules.Builder rules = on(contract, Call.QUEUE_CHECKPOINT, ",'name':'a'");
    Contract.workerTimeout(rules);
    Contract.malformedIds(rules, "'id':'%s'");
    nameAndValue(rules, 1 << 20)
        .refuses(
            "timed_out is invalid; cannot be used with value, replace or rejected",
            "{'timed_out':true,'value':'1'}",
            "{'timed_out':true,'replace':true}",
            "{'timed_out':true,'rejected':true}");
    ChainRules.text(rules, "loop", 256, "{'loop':'%s'}")
        .refuses(
            "round is invalid; the rounds of a loop count from 1",
            "{'loop':'l','round':0}",
            "{'round':-1,'loop':null}")
        .refuses(
            "round is invalid; the timeout of a signal belongs to no round",
            "{'round':1,'timed_out':true,'value':null}")
        .refuses(
            "finished is invalid; to end a loop, give it as name instead of loop",
            "{'round':1,'loop':'l','finished':true}")
        .refuses(
            "round is invalid; a loop cannot use replace, or rejected without finished",
            "{'round':1,'loop':null,'timed_out':null,'replace':true}",
            "{'round':1,'loop':null,'timed_out':null,'rejected':true}");
    return unknownId(ChainRules.keepsNothing(rules, contract))
        .refuses(
            "item(s) cannot be checkpointed; '" + waiting + "' is not marked as leased",
            "{'id':'" + waiting + "'}")
        .refuses(
            "round is invalid; a step needs the current round of its loop, and a loop needs its next round and a name that no step has",
            "{'round':7,'loop':'l'}",
            "{'round':7,'loop':null}")
        .build();
  }

  Rules batch(Contract contract) {
    String entry = "{'queue_name':'%s','id':'%s','name':'a'}".formatted(queue, leased);
    String fields = "'queue_name':'%s','partition':0,'items':[%s]".formatted(queue, entry);
    Rules.Builder rules =
        Contract.impossiblePartition(contract.onQueue(Call.QUEUE_CHECKPOINT_BATCH, fields));
    Contract.workerTimeout(rules);
    return rules
        .refuses(
            "items is invalid; a batch must have 1 to 100 entries",
            "{'items':null}",
            "{'items':" + Collections.nCopies(101, entry) + "}")
        .build();
  }

  Rules signal(Contract contract) {
    Rules.Builder rules = on(contract, Call.QUEUE_SIGNAL, ",'name':'a'");
    Contract.workerTimeout(rules);
    nameAndValue(rules, 64 << 10)
        .refuses(
            "alias is invalid; give either an id or an alias",
            "{'alias':'a','id':'" + leased + "'}")
        .refuses(
            "alias is invalid; must be 1 to 128 visible ASCII characters",
            "{'alias':'a b','id':null}");
    ChainRules.keepsNothing(Contract.malformedIds(rules, "'id':'%s'"), contract)
        .refuses("alias is invalid; no item has the alias 'a'", "{'alias':'a','id':null}");
    return unknownId(rules)
        .refuses("item cannot be signalled; '" + ended + "' has ended", "{'id':'" + ended + "'}")
        .build();
  }

  Rules list(Contract contract) {
    Rules.Builder rules =
        Contract.malformedIds(on(contract, Call.QUEUE_CHECKPOINTS, ""), "'id':'%s'")
            .refuses(
                "pivot is invalid; must be the next of the previous page",
                "{'pivot':'-1'}",
                "{'pivot':'a'}");
    return unknownId(ChainRules.keepsNothing(rules, contract)).build();
  }

  /// The checks of `queue.split`. Each request names `timeout` and `parts`, so that it is not
  /// merged with another request that changes these fields.
  static Rules.Builder waits(Rules.Builder rules, Contract contract) {
    String with = "{'timeout':null,'parts':null,%s}";
    rules
        .refuses("timeout is invalid; cannot be less than '1ms'", "{'timeout':'0s','sleep':true}")
        .refuses(
            "until and sleep cannot be used with parts, memo, gather or require_success",
            "{'timeout':null,'parts':[{}],'until':['a']}",
            with.formatted("'until':['a'],'memo':'m'"))
        .refuses(
            "sleep is invalid; it needs a timeout, and cannot be used with until",
            with.formatted("'sleep':true"))
        .refuses(
            "until is invalid; cannot have more than '32' names",
            with.formatted("'until':" + Collections.nCopies(33, "'a'")))
        .refuses("until is invalid; a name cannot be empty", with.formatted("'until':['']"));
    ChainRules.text(rules, "until", 256, with.formatted("'until':['%s']"));
    return ChainRules.text(rules, "gather", 256, with.formatted("'gather':'%s'"))
        .refuses(
            "queue keeps nothing; set keep on '" + contract.queue() + "'",
            with.formatted("'until':['a']"),
            with.formatted("'gather':'a'"));
  }

  private Rules.Builder on(Contract contract, Call<?, ?> call, String more) {
    return contract.onQueue(call, "'queue_name':'%s','id':'%s'%s".formatted(queue, leased, more));
  }

  private static Rules.Builder nameAndValue(Rules.Builder rules, int valueBytes) {
    rules.refuses("name is invalid; a name cannot be empty", "{'name':null}");
    ChainRules.text(rules, "name", 256, "{'name':'%s'}");
    return ChainRules.text(rules, "value", valueBytes, "{'value':'%s'}");
  }

  private static Rules.Builder unknownId(Rules.Builder rules) {
    return rules.refuses(
        "invalid storage id; '" + Contract.FOREIGN_ID + "' does not exist",
        "{'id':'" + Contract.FOREIGN_ID + "'}");
  }
}
