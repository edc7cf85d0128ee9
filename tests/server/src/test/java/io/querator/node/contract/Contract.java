package io.querator.node.contract;

import io.querator.client.Call;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A table of the validation rules of every call, in the order in which the server checks them.
///
/// Where several values of a field break one rule, the later values also break the rules that
/// follow it.
///
/// @param queue an empty queue of one partition
/// @param dead a queue without a dead queue
/// @param chained a queue whose dead queue is `dead`
/// @param queued the id of an item in `queue` that is not leased
/// @param scheduled the id of a scheduled item in `queue`
/// @param leased the id of a leased item in `queue`
public record Contract(
    String queue,
    String dead,
    String chained,
    String queued,
    String scheduled,
    String leased,
    ChainRules chains) {
  private static final String BLANKS = " \\t\\u0085\\u00a0\\u2003\\u3000";
  private static final String GO_FORMAT = " - expected format: 900ms, 5m or 15m";
  private static final String SELECTS_ALL = "selector is required; the request selects all items";
  private static final String NUL = " is invalid; cannot contain a NUL character";
  private static final String HIDDEN =
      " is invalid; cannot contain control and format characters, which nobody sees, found ";
  private static final String BOUNDS =
      "Valid encoded KSUIDs are bounded by 000000000000000000000000000 and aWgEPTl1tmebfsQzFP4bxwgy80V";
  private static final String LENGTH = "Valid encoded KSUIDs are 27 characters";

  private static final String NO_DURATION =
      " is invalid; time: invalid duration \"soon\" - expected format: 30s, 5m or 24h";
  private static final String TOO_LONG =
      " is invalid; maximum is '8760h0m0s' but '8761h0m0s' was requested";

  /// Well-formed, but no partition has given it.
  public static final String FOREIGN_ID = "2aaaaaaaaaaaaaaaaaaaaaaaaaa";

  public List<Rules> all() {
    ScheduleContract schedules = new ScheduleContract(this);
    List<Rules> calls =
        List.of(
            produce(),
            lease(),
            complete(),
            retry(),
            extend(),
            release(),
            cancel(),
            next(),
            pause(),
            resume(),
            redrive(),
            redrives(),
            stopRedrive(),
            schedules.put(),
            schedules.list(),
            schedules.delete(),
            schedules.run(),
            clear(),
            reload(),
            stats(),
            explain(),
            failures(),
            overview(),
            search(),
            create(),
            update(),
            list(),
            info(),
            delete(),
            itemsList(),
            scheduledList(),
            itemsImport(),
            itemsDelete(),
            itemsRun());
    return Stream.concat(calls.stream(), chains.calls(this).stream()).toList();
  }

  private String name() {
    return "'queue_name':'" + queue + "'";
  }

  Rules.Builder onQueue(Call<?, ?> call, String more) {
    return named(call, "queue_name", more, "null", "''", "'" + BLANKS + "'");
  }

  private Rules.Builder onDeadQueue(Call<?, ?> call, String more) {
    return named(call, "dead_queue", more, "null", "''", "'" + BLANKS + "'");
  }

  /// @param field that has the name of the queue
  /// @param blanks what that must not be
  private Rules.Builder named(Call<?, ?> call, String field, String more, String... blanks) {
    String valid = "{'" + field + "':'" + queue + "'" + (more.isEmpty() ? "" : "," + more) + "}";
    return existing(Rules.of(call, valid), field, blanks);
  }

  private Rules.Builder existing(Rules.Builder rules, String field, String... blanks) {
    String with = "{'" + field + "':";
    return rules
        .refuses(
            "queue name is invalid; queue name cannot be empty",
            Stream.of(blanks).map(blank -> with + blank + "}").toArray(String[]::new))
        .refuses("queue name is invalid; 'a~b' cannot contain '~' character", with + "'a~b'}")
        .refuses("queue name is invalid; '~\0' cannot contain '~' character", with + "'~\\u0000'}")
        .refuses("queue name" + NUL, with + "'a\\u0000b'}")
        .refuses("queue does not exist; no such queue named 'no such'", with + "'no such'}")
        .refuses(
            "queue does not exist; no such queue named '" + "n".repeat(600) + "'",
            with + "'" + "n".repeat(600) + "'}")
        // names are compared as they are
        .refuses(
            "queue does not exist; no such queue named ' " + queue + "'",
            with + "' " + queue + "'}");
  }

  private static Rules.Builder timeoutSyntax(Rules.Builder rules) {
    return rules
        .refuses(
            "request timeout is invalid; time: invalid duration \"foo\"" + GO_FORMAT,
            "{'request_timeout':'foo'}")
        .refuses(
            "request timeout is invalid; time: invalid duration \" \"" + GO_FORMAT,
            "{'request_timeout':' '}")
        .refuses(
            "request timeout is invalid; time: missing unit in duration \"10\"" + GO_FORMAT,
            "{'request_timeout':'10'}")
        .refuses(
            "request timeout is invalid; time: unknown unit \"w\" in duration \"7w\"" + GO_FORMAT,
            "{'request_timeout':'7w'}");
  }

  /// The form of the payloads is checked before the queue is looked up.
  private Rules.Builder leasing(Call<?, ?> call, String more) {
    Rules.Builder rules =
        Rules.of(call, "{" + name() + "," + more + "}")
            .refuses(
                "payload_as is invalid; must be 'bytes', 'utf8' or 'json'",
                "{'payload_as':'JSON'}");
    return existing(rules, "queue_name", "null", "''", "'" + BLANKS + "'");
  }

  private static Rules.Builder timeoutMax(Rules.Builder rules, String given, String shown) {
    return rules.refuses(
        "request timeout is invalid; maximum timeout is '15m' but '" + shown + "' was requested",
        "{'request_timeout':'" + given + "'}");
  }

  private static Rules.Builder timeoutMin(Rules.Builder rules, String given, String shown) {
    return rules.refuses(
        "request timeout is invalid; minimum timeout is '10ms' but '" + shown + "' was requested",
        "{'request_timeout':'" + given + "'}");
  }

  private Rules produce() {
    Rules.Builder rules =
        onQueue(Call.QUEUE_PRODUCE, "'request_timeout':'1m','items':[{'utf8':'a'}]");
    timeoutSyntax(rules);
    timeoutMax(rules, "15m", "15m0s");
    timeoutMax(rules, "1h", "1h0m0s");
    timeoutMin(rules, "10ms", "10ms");
    timeoutMin(rules, "0s", "0s");
    timeoutMin(rules, "1ns", "1ns");
    timeoutMin(rules, "-1.5s", "-1.5s");
    return rules
        .refuses(
            "items cannot be empty; at least one item is required",
            "{'items':null}",
            "{'items':[]}")
        .refuses(
            "items is invalid; max_produce_batch_size is 1000 but received 1001",
            "{'items':[" + listOf(1001, "{}") + "]}",
            "{'items':["
                + listOf(1001, "{'kind':'\\u0000','enqueue_at':'0001-01-01T00:00:00Z'}")
                + "]}")
        .refuses(
            "items is invalid; max_produce_batch_size is 1000 but received 2500",
            "{'items':[" + listOf(2500, "{}") + "]}")
        .refuses(
            "kind" + NUL,
            "{'items':[{'kind':'a\\u0000'}]}",
            "{'items':[{},{'kind':'\\u0000','reference':'\\u0000','encoding':'\\u0000'}]}")
        .refuses(
            "reference" + NUL,
            "{'items':[{'reference':'\\u0000'}]}",
            "{'items':[{'reference':'\\u0000','encoding':'\\u0000'}]}")
        .refuses("encoding" + NUL, "{'items':[{'encoding':'\\u0000'}]}")
        .and(Contract::headers)
        .refuses(
            "delay is invalid; give either 'delay' or 'enqueue_at'",
            "{'items':[{'delay':'1s','enqueue_at':'2030-01-01T00:00:00Z'}]}")
        .refuses("delay" + NO_DURATION, "{'items':[{'delay':'soon'}]}")
        .refuses("delay is invalid; cannot be negative", "{'items':[{'delay':'-1s'}]}")
        .refuses("delay" + TOO_LONG, "{'items':[{'delay':'8761h'}]}")
        .and(Contract::itemFlow)
        .and(SqsFieldRules::uniqueScope)
        .and(SqsFieldRules::item)
        .refuses("max_delay" + NO_DURATION, "{'items':[{'max_delay':'soon'}]}")
        .refuses("max_delay is invalid; cannot be negative", "{'items':[{'max_delay':'-1s'}]}")
        .refuses("max_delay" + TOO_LONG, "{'items':[{'max_delay':'8761h'}]}")
        .refuses(
            "max_delay is invalid; cannot be less than '1ms'", "{'items':[{'max_delay':'0s'}]}")
        .refuses(
            "max_delay is invalid; give it together with 'replace'",
            "{'items':[{'max_delay':'1s'}]}")
        .refuses(
            "group is invalid; 'unique' and 'replace' need one, which says what items are the same",
            "{'items':[{'unique':'done'}]}",
            "{'items':[{'tenant':'t','replace':true}]}")
        .refuses(
            "unique is invalid; a time must be between '1ms' and '24h'",
            "{'items':[{'group':'g','unique':'0s'}]}",
            "{'items':[{'group':'g','unique':'25h'}]}")
        .refuses(
            "unique" + NO_DURATION.replace("30s, 5m", "waiting, done, 10m"),
            "{'items':[{'group':'g','unique':'soon'}]}")
        .refuses(
            "queue_name is invalid; an item can name its queue only in 'then' and 'parts'",
            "{'items':[{'queue_name':'other'}]}")
        .refuses("idempotency key is invalid; cannot be blank", "{'idempotency_key':' '}")
        .refuses(
            "idempotency key is invalid; cannot be greater than '256' bytes",
            "{'idempotency_key':'" + "é".repeat(129) + "'}")
        .build();
  }

  private Rules lease() {
    Rules.Builder rules =
        leasing(Call.QUEUE_LEASE, "'client_id':'contract','batch_size':1,'request_timeout':'11ms'");
    timeoutSyntax(rules)
        .and(chains::notTopic)
        .refuses("invalid client id; cannot be empty", "{'client_id':'" + BLANKS + "'}")
        .refuses(
            "invalid client id; cannot be greater than '2000' characters",
            "{'client_id':'" + "é".repeat(1001) + "'}")
        .refuses("client id" + NUL, "{'client_id':'a\\u0000'}")
        .refuses(
            "invalid batch size; must be greater than zero",
            "{'batch_size':0}",
            "{'batch_size':-2147483648}")
        .refuses(
            "invalid batch size; max_lease_batch_size is 1000, but 1001 was requested",
            "{'batch_size':1001}")
        .refuses(
            "invalid batch size; max_lease_batch_size is 1000, but 2147483647 was requested",
            "{'batch_size':2147483647}");
    timeoutMax(rules, "15m0s1ns", "15m0.000000001s");
    timeoutMax(rules, "16m", "16m0s");
    timeoutMin(rules, "10ms", "10ms");
    timeoutMin(rules, "0", "0s");
    timeoutMin(rules, "-1s", "-1s");
    rules.refuses(
        "lease timeout is invalid; time: invalid duration \"soon\" - expected format: 30s, 8m or 1h",
        "{'lease_timeout':'soon'}");
    return SqsFieldRules.exactLease(rules, "").build();
  }

  private Rules complete() {
    Rules.Builder rules =
        onQueue(
            Call.QUEUE_COMPLETE, "'partition':0,'request_timeout':'1m','ids':['" + leased + "']");
    impossiblePartition(ChainRules.then(rules, leased));
    timeoutSyntax(rules)
        .refuses("ids is invalid; list of ids cannot be empty", "{'ids':null}", "{'ids':[]}")
        .refuses(
            "ids is invalid; max_complete_batch_size is 1000 but received 1001",
            "{'ids':[" + listOf(1001, "'" + leased + "'") + "]}",
            "{'ids':[" + listOf(1001, "'bad'") + "]}");
    timeoutMax(rules, "15m1s", "15m1s");
    rules.refuses(
        "done is invalid; cannot be given with 'follow'",
        "{'ids':null,'follow':true,'done':[{'id':'" + leased + "'}]}");
    return ChainRules.results(ids(rules, "completed", "'ids':['%s']"), leased).build();
  }

  private Rules retry() {
    Rules.Builder rules =
        impossiblePartition(
            onQueue(Call.QUEUE_RETRY, "'partition':0,'items':[{'id':'" + leased + "'}]"));
    workerTimeout(rules);
    rules
        .refuses(
            "items is invalid; list of items cannot be empty", "{'items':null}", "{'items':[]}")
        .refuses(
            "items is invalid; max_complete_batch_size is 1000 but received 1001",
            "{'items':[" + listOf(1001, "{'id':'" + leased + "'}") + "]}",
            "{'items':[" + listOf(1001, "{}") + "]}");
    String late = "{'items':[{'id':'" + leased + "','delay':'%s'}]}";
    rules = delay(malformedIds(rules, "'items':[{'id':'%s'}]"), "delay", late);
    rules.refuses(
        "delay is invalid; give either 'delay' or 'retry_at'",
        "{'items':[{'id':'" + leased + "','delay':'1s','retry_at':'2030-01-01T00:00:00Z'}]}");
    rules.refuses("error" + NUL, "{'items':[{'id':'" + leased + "','error':'\\u0000'}]}");
    return ids(rules, "retried", "'items':[{'id':'%s'}]").build();
  }

  private Rules extend() {
    Rules.Builder rules = worker(Call.QUEUE_EXTEND, "max_extend_batch_size");
    String format = " - expected format: 30s, 8m or 1h";
    String range =
        "lease timeout is invalid; must be between '1s' and '24h' but '%s' was requested";
    rules
        .refuses(
            "lease timeout is invalid; time: invalid duration \"soon\"" + format,
            "{'lease_timeout':'soon'}")
        .refuses(range.formatted("999ms"), "{'lease_timeout':'999ms'}")
        .refuses(range.formatted("-1s"), "{'lease_timeout':'-1s'}")
        .refuses(range.formatted("24h0m1s"), "{'lease_timeout':'24h1s'}");
    SqsFieldRules.exactLease(rules, "'exact':true,");
    ChainRules.text(rules, "progress", 256, "{'progress':'%s'}");
    rules.refuses(
        "check_only is invalid; cannot be given with 'exact' or 'follow'",
        "{'check_only':true,'follow':true}");
    return malformedIds(rules, "'ids':['%s']").build();
  }

  private Rules cancel() {
    Rules.Builder rules = onQueue(Call.QUEUE_CANCEL, "'ids':['" + "0".repeat(27) + "']");
    ChainRules.text(rules, "reason", 1024, "{'reason':'%s'}")
        .refuses("ids is invalid; give either 'ids' or 'alias'", "{'ids':[]}")
        .refuses(
            "ids is invalid; max_items is 1000 but received 1001",
            "{'ids':[" + listOf(1001, "'bad'") + "]}");
    workerTimeout(rules);
    return malformedIds(rules, "'ids':['%s']").build();
  }

  private Rules release() {
    Rules.Builder rules = worker(Call.QUEUE_RELEASE, "max_release_batch_size");
    delay(rules, "delay", "{'delay':'%s'}")
        .refuses("hold" + NO_DURATION.replace("24h", "1h"), "{'hold':'soon'}")
        .refuses("hold is invalid; cannot be negative", "{'hold':'-1s'}")
        .refuses(
            "hold is invalid; maximum is '1h0m0s' but '1h0m1s' was requested", "{'hold':'1h1s'}");
    return ids(rules, "released", "'partial':false,'ids':['%s']").build();
  }

  private Rules.Builder worker(Call<?, ?> call, String limit) {
    Rules.Builder rules =
        impossiblePartition(onQueue(call, "'partition':0,'ids':['" + leased + "']"));
    workerTimeout(rules);
    return rules
        .refuses("ids is invalid; list of ids cannot be empty", "{'ids':null}", "{'ids':[]}")
        .refuses(
            "ids is invalid; " + limit + " is 1000 but received 1001",
            "{'ids':[" + listOf(1001, "'bad'") + "]}");
  }

  static void workerTimeout(Rules.Builder rules) {
    timeoutSyntax(rules);
    timeoutMax(rules, "15m1s", "15m1s");
    timeoutMin(rules, "10ms", "10ms");
    timeoutMin(rules, "-1s", "-1s");
  }

  static Rules.Builder delay(Rules.Builder rules, String name, String field) {
    return rules
        .refuses(name + NO_DURATION, field.formatted("soon"))
        .refuses(name + " is invalid; cannot be negative", field.formatted("-1s"))
        .refuses(name + TOO_LONG, field.formatted("8761h"));
  }

  private Rules next() {
    Rules.Builder rules =
        impossiblePartition(
            leasing(
                Call.QUEUE_NEXT,
                "'partition':0,'client_id':'contract','batch_size':1,'ids':['" + leased + "']"));
    workerTimeout(rules);
    chains
        .notTopic(rules)
        .refuses("invalid client id; cannot be empty", "{'client_id':' '}")
        .refuses(
            "invalid client id; cannot be greater than '2000' characters",
            "{'client_id':'" + "é".repeat(1001) + "'}")
        .refuses("client id" + NUL, "{'client_id':'a\\u0000'}")
        .refuses("invalid batch size; must be greater than zero", "{'batch_size':0}")
        .refuses(
            "invalid batch size; max_lease_batch_size is 1000, but 1001 was requested",
            "{'batch_size':1001}")
        .refuses(
            "ids is invalid; max_next_batch_size is 1000 but received 1001",
            "{'ids':[" + listOf(1001, "'bad'") + "],'failed':null}");
    ChainRules.then(rules, leased);
    String failed = "{'failed':[{'id':'" + leased + "','delay':'%s'}]}";
    return delay(malformedIds(rules, "'ids':['%s']"), "delay", failed)
        .refuses(
            "delay is invalid; give either 'delay' or 'retry_at'",
            "{'failed':[{'id':'" + leased + "','delay':'1s','retry_at':'2030-01-01T00:00:00Z'}]}")
        .refuses("error" + NUL, "{'failed':[{'id':'" + leased + "','error':'\\u0000'}]}")
        .and(more -> ChainRules.results(more, leased))
        .build();
  }

  private Rules pause() {
    return onQueue(Call.QUEUE_PAUSE, "'lease':true")
        .refuses("pause is invalid; one of 'lease', 'produce' must be true", "{'lease':null}")
        .refuses(
            "note is invalid; cannot be greater than '2000' characters",
            "{'note':'" + "é".repeat(1001) + "'}")
        .refuses("note" + NUL, "{'note':'\\u0000'}")
        .build();
  }

  private Rules resume() {
    return onQueue(Call.QUEUE_RESUME, "").build();
  }

  private Rules redrive() {
    Rules.Builder rules = onDeadQueue(Call.QUEUE_REDRIVE, "'dry_run':true");
    rules
        .refuses("to" + NUL, "{'to':'a\\u0000'}")
        .refuses(
            "to is invalid; '" + queue + "' is the dead queue itself", "{'to':'" + queue + "'}")
        .refuses("to is invalid; no such queue named 'no such'", "{'to':'no such'}");
    for (String field : List.of("kind", "reference", "error")) {
      rules
          .refuses(
              field + " is invalid; cannot be greater than '2000' characters",
              "{'" + field + "':'" + "é".repeat(1001) + "'}")
          .refuses(field + NUL, "{'" + field + "':'\\u0000'}");
    }
    rules.refuses(
        "error_match is invalid; must be 'exact', 'contains' or 'cause', and needs 'error'",
        "{'error_match':'like','error':'a'}",
        "{'error_match':'cause'}");
    return delay(rules, "older_than", "{'older_than':'%s'}")
        .refuses(
            "ids is invalid; cannot have more than 1000 ids",
            "{'ids':[" + listOf(1001, "'x'") + "]}")
        .refuses("invalid storage id; 'x': " + LENGTH, "{'ids':['x']}")
        .refuses("max is invalid; cannot be negative", "{'max':-1}")
        .refuses("rate is invalid; cannot be negative", "{'rate':-1}")
        .refuses(SELECTS_ALL, "{'require_selector':true}")
        .build();
  }

  private Rules redrives() {
    return named(Call.REDRIVES_LIST, "dead_queue", "", "'" + BLANKS + "'")
        .refuses("limit is invalid; limit cannot be negative", "{'limit':-1}")
        .build();
  }

  private Rules stopRedrive() {
    return onDeadQueue(Call.REDRIVES_STOP, "").build();
  }

  static Rules.Builder partition(Rules.Builder rules) {
    return impossiblePartition(
        rules.refuses("partition is invalid; '1' is not a valid partition", "{'partition':1}"));
  }

  /// For the calls on leased items, in which any other number may be that of a dropped partition.
  static Rules.Builder impossiblePartition(Rules.Builder rules) {
    for (String number : List.of("-1", "2147483647", "-2147483648")) {
      rules.refuses(
          "partition is invalid; '" + number + "' is not a valid partition",
          "{'partition':" + number + "}");
    }
    return rules;
  }

  Rules.Builder ids(Rules.Builder rules, String verb, String field) {
    malformedIds(rules, field);
    for (String unknown : List.of(FOREIGN_ID, scheduled, "000000000000000000000000000")) {
      rules.refuses("invalid storage id; '" + unknown + "' does not exist", one(field, unknown));
    }
    return rules.refuses(
        "item(s) cannot be " + verb + "; '" + queued + "' is not marked as leased",
        one(field, queued));
  }

  static Rules.Builder malformedIds(Rules.Builder rules, String field) {
    for (String id : List.of("", "x", "é".repeat(27), "a".repeat(28))) {
      rules.refuses("invalid storage id; '" + id + "': " + LENGTH, one(field, id));
    }
    for (String id :
        List.of(
            "z".repeat(27), "aWgEPTl1tmebfsQzFP4bxwgy80W", "-".repeat(27), "é".repeat(13) + "a")) {
      rules.refuses("invalid storage id; '" + id + "': " + BOUNDS, one(field, id));
    }
    return rules;
  }

  private static String one(String field, String id) {
    return "{" + field.formatted(id) + "}";
  }

  private Rules clear() {
    return names(
            onQueue(Call.QUEUE_CLEAR, "'scheduled':false,'queue':true,'destructive':false")
                .refuses(
                    "invalid clear request; one of 'queue', 'scheduled' must be true",
                    "{'scheduled':false,'queue':false,'destructive':true}",
                    "{'scheduled':null,'queue':null,'destructive':null}"))
        .refuses(SELECTS_ALL, "{'require_selector':true}")
        .build();
  }

  private Rules reload() {
    return onQueue(Call.QUEUE_RELOAD, "").build();
  }

  private Rules stats() {
    return onQueue(Call.QUEUE_STATS, "").build();
  }

  private Rules explain() {
    Rules.Builder rules =
        Rules.of(Call.QUEUE_EXPLAIN, "{" + name() + "}")
            .refuses(
                "history is invalid; must be '5m' or '6h', and cannot be given with an id",
                "{'history':'1h'}");
    return existing(rules, "queue_name", "null", "''", "'" + BLANKS + "'")
        .refuses("invalid storage id; 'x': " + LENGTH, "{'id':'x'}")
        .build();
  }

  private Rules failures() {
    return onQueue(Call.QUEUE_FAILURES, "")
        .refuses("sample is invalid; must be 0 to 10000", "{'sample':10001}", "{'sample':-1}")
        .refuses("limit is invalid; must be 0 to 20", "{'limit':21}", "{'limit':-1}")
        .build();
  }

  private static Rules overview() {
    return page(Rules.of(Call.QUEUES_OVERVIEW, "{}"))
        .refuses(
            "sort is invalid; must be one of 'name', 'waiting', 'leased', 'scheduled', 'retrying',"
                + " 'delayed', 'oldest', 'in', 'out', 'failed', 'consumers', 'dead', 'notice'",
            "{'sort':'size'}")
        .refuses(
            "filter is invalid; after '~' must come one of 'notice', 'dead', 'not_served',"
                + " 'stalled', 'paused', 'no_consumer', 'endpoint_resting', 'group_blocked', 'stuck', 'failing', 'growing', 'schedule_blocked', 'unreadable', 'steps_failing', 'join_blocked', 'retrying', 'late', 'held_back', 'behind'",
            "{'filter':'mail ~slow'}")
        .build();
  }

  private Rules search() {
    Rules.Builder rules =
        onQueue(Call.STORAGE_ITEMS_SEARCH, "")
            .refuses(
                "state is invalid; must be one of 'waiting', 'leased', 'scheduled', 'retrying', 'delayed', 'kept', 'waiting_for_parts', 'waiting_for_signal', 'sleeping', 'cancelled'",
                "{'state':'dead'}")
            .refuses(
                "texts is invalid; at most 10 texts of 256 bytes each",
                "{'texts':['" + "é".repeat(129) + "']}");
    rules
        .refuses("schedule is invalid; cannot contain a NUL character", "{'schedule':'\\u0000'}")
        .refuses(
            "schedule is invalid; cannot be greater than '200' bytes",
            "{'schedule':'" + "é".repeat(101) + "'}");
    names(rules, "{'%s':'%s'}", "ancestor_tenant");
    delay(names(rules), "older_than", "{'older_than':'%s'}");
    return ChainRules.duration(rules, "newer_than", "newer_than", "87600h0m0s", "87600h0m1s")
        .refuses(
            "paged is invalid; it needs the state 'kept' and the sort 'newest'",
            "{'paged':true,'sort':''}")
        .refuses(
            "outcome is invalid; must be 'completed', 'dead' or 'cancelled', with the state 'kept'",
            "{'outcome':'failed'}",
            "{'outcome':'dead','state':'waiting'}")
        .refuses(
            "sort is invalid; kept items are listed in the order in which they ended",
            "{'state':'kept','sort':'attempts'}")
        .refuses("limit is invalid; must be 0 to 1000", "{'limit':1001}")
        .refuses(
            "sort is invalid; must be 'attempts' or empty, and cannot be given with 'from'",
            "{'sort':'age'}",
            "{'sort':'attempts','from':'0'}")
        .refuses("from is invalid; must be the 'next' of an earlier answer", "{'from':'0:x'}")
        .build();
  }

  private Rules info() {
    return onQueue(Call.QUEUES_INFO, "").build();
  }

  // Definitions of queues

  private static final String TIMES =
      "'lease_timeout':'1m','expire_timeout':'1h','max_attempts':0,'requested_partitions':1";

  private static Rules.Builder named(Rules.Builder rules) {
    return rules
        .refuses(
            "queue name is invalid; cannot be greater than '512' characters",
            "{'queue_name':'" + "é".repeat(257) + "'}",
            "{'queue_name':'" + " ".repeat(513) + "'}",
            "{'queue_name':'" + " ~\\u0000".repeat(200) + "'}")
        .refuses(
            "queue name is invalid; queue name cannot be empty",
            "{'queue_name':null}",
            "{'queue_name':''}",
            "{'queue_name':'" + BLANKS + "'}")
        .refuses(
            "queue name is invalid; 'a\u0085b' cannot contain whitespace",
            "{'queue_name':'a\\u0085b'}")
        .refuses(
            "queue name is invalid; 'a ~\0' cannot contain whitespace",
            "{'queue_name':'a ~\\u0000'}")
        .refuses("queue name is invalid; 'a~' cannot contain '~' character", "{'queue_name':'a~'}")
        .refuses(
            "queue name is invalid; '\0~' cannot contain '~' character",
            "{'queue_name':'\\u0000~'}")
        .refuses("queue name" + NUL, "{'queue_name':'a\\u0000'}");
  }

  private static Rules.Builder timeouts(Rules.Builder rules) {
    String expire = " - expected format: 60m, 2h or 24h";
    String lease = " - expected format: 8m, 15m or 1h";
    return rules
        .refuses(
            "lease timeout is invalid; cannot be greater than '15' characters",
            "{'lease_timeout':'1h1m1.111111111s'}",
            "{'lease_timeout':'" + "µ".repeat(8) + "'}")
        .refuses(
            "expire timeout is invalid; cannot be greater than '15' characters",
            "{'expire_timeout':'1h1m1.111111111s'}",
            "{'expire_timeout':'" + "x".repeat(16) + "'}")
        .refuses(
            "expire timeout is invalid; time: invalid duration \"soon\"" + expire,
            "{'expire_timeout':'soon'}")
        .refuses(
            "expire timeout is invalid; time: unknown unit \"w\" in duration \"1w\"" + expire,
            "{'expire_timeout':'1w'}")
        .refuses(
            "lease timeout is invalid; time: missing unit in duration \"60\"" + lease,
            "{'lease_timeout':'60'}")
        .refuses(
            "lease timeout is invalid; time: invalid duration \"s\"" + lease,
            "{'lease_timeout':'s'}");
  }

  /// @param field that has the name
  public static Rules.Builder namespaceSyntax(Rules.Builder rules, String field) {
    String with = "{'" + field + "':'";
    return rules
        .refuses(
            "namespace name is invalid; cannot be greater than '256' characters",
            with + "é".repeat(129) + "'}",
            with + " ".repeat(257) + "'}")
        .refuses("namespace name is invalid; cannot be empty", with + BLANKS + "'}")
        .refuses("namespace name is invalid; 'a b' cannot contain whitespace", with + "a b'}")
        .refuses("namespace name is invalid; 'a ~:' cannot contain whitespace", with + "a ~:'}")
        .refuses("namespace name is invalid; 'a~b' cannot contain '~' character", with + "a~b'}")
        .refuses("namespace name is invalid; ':~' cannot contain '~' character", with + ":~'}")
        .refuses("namespace name" + NUL, with + "a\\u0000'}")
        .refuses("namespace name is invalid; 'a:b' cannot contain ':' character", with + "a:b'}");
  }

  private Rules.Builder deadQueue(Rules.Builder rules, String own) {
    return rules
        .refuses(
            "dead queue is invalid; cannot be greater than '500' characters",
            "{'dead_queue':'" + "é".repeat(251) + "'}",
            "{'dead_queue':'" + " ~".repeat(251) + "'}")
        .refuses("dead queue is invalid; ' ' cannot contain whitespace", "{'dead_queue':' '}")
        .refuses("dead queue is invalid; 'a ~' cannot contain whitespace", "{'dead_queue':'a ~'}")
        .refuses("dead queue is invalid; 'a~' cannot contain '~' character", "{'dead_queue':'a~'}")
        .refuses("dead queue" + NUL, "{'dead_queue':'a\\u0000'}")
        .refuses("dead queue" + HIDDEN + "U+200B", "{'dead_queue':'d\\u200b'}")
        .refuses("dead_queue cannot reference itself", "{'dead_queue':'" + own + "'}")
        .refuses(
            "dead_queue does not exist; 'missing' was not found, create it first",
            "{'dead_queue':'missing'}")
        .refuses(
            "dead_queue is invalid; '" + chained + "' already has its own dead_queue configured",
            "{'dead_queue':'" + chained + "'}")
        .refuses(
            "dead_queue is invalid; '" + chains.topic() + "' is a topic",
            "{'dead_queue':'" + chains.topic() + "'}");
  }

  private static Rules.Builder numbers(Rules.Builder rules) {
    delay(rules, "retry delay", "{'retry_delay':'%s'}");
    delay(rules, "retry delay max", "{'retry_delay_max':'%s'}");
    rules
        .refuses(
            "retry factor is invalid; must be between 1 and 1000",
            "{'retry_factor':0.9}",
            "{'retry_factor':1000.1}",
            "{'retry_factor':-1}")
        .refuses(
            "retry delay max is invalid; cannot be less than the retry delay",
            "{'retry_delay':'2s','retry_delay_max':'1s'}");
    delay(rules, "patience", "{'flow':{'patience':'%s'}}")
        .refuses("patience is invalid; cannot be less than '1ms'", "{'flow':{'patience':'0s'}}");
    return FlowRules.add(rules)
        .and(SqsFieldRules::queue)
        .refuses(
            "reference field is invalid; cannot be greater than '2000' characters",
            "{'reference':'" + "é".repeat(1001) + "'}",
            "{'reference':'" + "\\u0000".repeat(2001) + "'}")
        .refuses("reference" + NUL, "{'reference':'a\\u0000'}")
        .refuses(
            "max attempts is invalid; cannot be greater than 65536",
            "{'max_attempts':65537}",
            "{'max_attempts':2147483647}")
        .refuses(
            "max attempts is invalid; cannot be negative number",
            "{'max_attempts':-1}",
            "{'max_attempts':-2147483648}");
  }

  private Rules create() {
    String own = TestServer.freshName();
    Rules.Builder rules =
        Rules.of(Call.QUEUES_CREATE, "{'queue_name':'" + own + "'," + TIMES + "}");
    namespaceSyntax(timeouts(named(rules)), "namespace")
        .refuses(453, "namespace does not exist; 'other' was not found", "{'namespace':'other'}")
        .refuses("invalid queue; '" + queue + "' already exists", "{'queue_name':'" + queue + "'}")
        .refuses("queue name" + HIDDEN + "U+202E", "{'queue_name':'never\\u202emade'}");
    return numbers(deadQueue(rules, own))
        .refuses(
            "partitions is invalid; cannot be less than 1",
            "{'requested_partitions':null}",
            "{'requested_partitions':0}",
            "{'requested_partitions':-5}")
        .refuses(
            "partitions is invalid; cannot be greater than 1024",
            "{'requested_partitions':1025}",
            "{'requested_partitions':2147483647}")
        .refuses(
            "lease timeout is invalid; cannot be empty",
            "{'lease_timeout':null}",
            "{'lease_timeout':''}",
            "{'lease_timeout':'0'}",
            "{'lease_timeout':'999ns'}")
        .refuses(
            "lease timeout is invalid; cannot be negative",
            "{'lease_timeout':'-1m'}",
            "{'lease_timeout':'-1ns'}")
        .refuses(
            "expire timeout is invalid; cannot be empty",
            "{'expire_timeout':null}",
            "{'expire_timeout':'0s'}",
            "{'expire_timeout':'999ns'}")
        .refuses("expire timeout is invalid; cannot be negative", "{'expire_timeout':'-1h'}")
        .refuses(
            "lease timeout is too long; 1h0m0.001s cannot be greater than the expire timeout 1h0m0s",
            "{'lease_timeout':'1h0m0.001s'}")
        .and(more -> chains.definition(more, true))
        .and(Contract::ofOtherCalls)
        .build();
  }

  private Rules update() {
    Rules.Builder rules = Rules.of(Call.QUEUES_UPDATE, "{" + name() + "," + TIMES + "}");
    UnaryOperator<Rules.Builder> known =
        unknown ->
            unknown.refuses(
                "queue does not exist; no such queue named 'missing'", "{'queue_name':'missing'}");
    numbers(deadQueue(known.apply(timeouts(named(rules))), queue));
    return rules
        .refuses("partitions is invalid; cannot be less than 1", "{'requested_partitions':-1}")
        .refuses(
            "partitions is invalid; cannot be greater than 1024", "{'requested_partitions':1025}")
        .refuses("lease timeout is invalid; cannot be negative", "{'lease_timeout':'-1m'}")
        .refuses("expire timeout is invalid; cannot be negative", "{'expire_timeout':'-1h'}")
        .refuses(
            "lease timeout is too long; 2h0m0s cannot be greater than the expire timeout 1h0m0s",
            "{'lease_timeout':'2h'}")
        .and(more -> chains.definition(more, false))
        .and(chains::subscribed)
        .and(Contract::ofOtherCalls)
        .build();
  }

  private static Rules.Builder ofOtherCalls(Rules.Builder rules) {
    return rules
        .refuses(
            "paused is invalid; change it with queue.pause or queue.resume",
            "{'paused':{'lease':true}}")
        .refuses("push is invalid; change it with push.put or push.delete", "{'push':{}}");
  }

  private Rules delete() {
    return named(Rules.of(Call.QUEUES_DELETE, "{'queue_name':'missing'}"))
        .refuses("queue does not exist; no such queue named 'missing'", "{'queue_name':'missing'}")
        .build();
  }

  private Rules list() {
    return page(Rules.of(Call.QUEUES_LIST, "{}")).build();
  }

  private static Rules.Builder page(Rules.Builder rules) {
    return rules
        .refuses(
            "limit is invalid; limit cannot be negative", "{'limit':-1}", "{'limit':-2147483648}")
        .refuses("limit is invalid; cannot be greater than 65536", "{'limit':65537}")
        .refuses("pivot is invalid; 'a~' cannot contain '~' character", "{'pivot':'a~'}");
  }

  // Storage calls

  private Rules itemsList() {
    return listOfItems(Call.STORAGE_ITEMS_LIST);
  }

  private Rules scheduledList() {
    return listOfItems(Call.STORAGE_SCHEDULED_LIST);
  }

  private Rules listOfItems(Call<?, ?> call) {
    Rules.Builder rules = names(Rules.of(call, "{'queue_name':'" + queue + "','partition':0}"));
    return malformedPivots(
            partition(existing(rules, "queue_name", "null", "''", "'" + BLANKS + "'")))
        .build();
  }

  private static Rules.Builder headers(Rules.Builder rules) {
    return rules
        .refuses(
            "headers is invalid; names have 1 to 64 characters of a-z, 0-9 and '-', not 'A b'",
            "{'items':[{'headers':{'A b':'c'}}]}")
        .refuses("headers" + NUL, "{'items':[{'headers':{'a':'\\u0000'}}]}")
        .refuses(
            "headers is invalid; cannot be greater than '4096' bytes",
            "{'items':[{'headers':{'a':'" + "é".repeat(2048) + "'}}]}");
  }

  private static Rules.Builder itemFlow(Rules.Builder rules) {
    rules.refuses(
        "priority is invalid; must be between 1 and 5",
        "{'items':[{'priority':0}]}",
        "{'items':[{'priority':6}]}");
    return names(rules, "{'items':[{'%s':'%s'}]}", "tenant", "group", "unique_key");
  }

  private static Rules.Builder names(Rules.Builder rules) {
    return names(rules, "{'%s':'%s'}", "tenant", "group");
  }

  /// @param breach a format with places for a field and its value
  private static Rules.Builder names(Rules.Builder rules, String breach, String... fields) {
    for (String field : fields) {
      rules
          .refuses(field + NUL, breach.formatted(field, "\\u0000"))
          .refuses(
              field + " is invalid; cannot be greater than '500' characters",
              breach.formatted(field, "é".repeat(501)));
    }
    return rules;
  }

  private static Rules.Builder malformedPivots(Rules.Builder rules) {
    return rules
        .refuses("invalid storage id; 'x': " + LENGTH, "{'pivot':'x'}")
        .refuses(
            "invalid storage id; 'zzzzzzzzzzzzzzzzzzzzzzzzzzz': " + BOUNDS,
            "{'pivot':'zzzzzzzzzzzzzzzzzzzzzzzzzzz'}");
  }

  private Rules itemsImport() {
    return partition(onQueue(Call.STORAGE_ITEMS_IMPORT, "'partition':0,'items':[{'kind':'k'}]"))
        .refuses("items is invalid; cannot be empty", "{'items':null}", "{'items':[]}")
        .refuses(
            "kind" + NUL,
            "{'items':[{'kind':'\\u0000'}]}",
            "{'items':[{},{'kind':'\\u0000','reference':'\\u0000','source_id':'\\u0000'}]}")
        .refuses("reference" + NUL, "{'items':[{'reference':'\\u0000','encoding':'\\u0000'}]}")
        .refuses("encoding" + NUL, "{'items':[{'encoding':'\\u0000','source_id':'\\u0000'}]}")
        .refuses("source_id" + NUL, "{'items':[{'source_id':'\\u0000'}]}")
        .and(Contract::headers)
        .and(Contract::itemFlow)
        .and(SqsFieldRules::item)
        .refuses(
            "is_leased is invalid; an item of a group must wait for its turn, import it without a lease",
            "{'items':[{'group':'g','is_leased':true}]}")
        .build();
  }

  private Rules itemsDelete() {
    return malformedIds(
            partition(
                    onQueue(
                        Call.STORAGE_ITEMS_DELETE, "'partition':0,'ids':['" + FOREIGN_ID + "']"))
                .refuses("ids is invalid; cannot be empty", "{'ids':null}", "{'ids':[]}"),
            "'ids':['%s']")
        .build();
  }

  private Rules itemsRun() {
    return partition(onQueue(Call.STORAGE_ITEMS_RUN, "'partition':0,'ids':['" + FOREIGN_ID + "']"))
        .refuses(
            "ids is invalid; must have 1 to 1000 ids",
            "{'ids':[]}",
            "{'ids':[" + listOf(1001, "'x'") + "]}")
        .refuses("invalid storage id; 'x': " + LENGTH, "{'ids':['x']}")
        .refuses(
            "delay is invalid; give either 'delay' or 'enqueue_at'",
            "{'delay':'1s','enqueue_at':'2030-01-01T00:00:00Z'}")
        .and(rules -> ChainRules.duration(rules, "delay", "delay", "8760h0m0s", "8761h0m0s"))
        .build();
  }

  private static String listOf(int count, String element) {
    return String.join(",", java.util.Collections.nCopies(count, element));
  }
}
