package io.querator.node.contract;

import io.querator.client.Call;
import java.util.List;

/// The checks of the calls about schedules.
record ScheduleContract(Contract contract) {
  private static final String NUL = " is invalid; cannot contain a NUL character";

  Rules put() {
    Rules.Builder rules =
        named(Call.SCHEDULES_PUT, ",'cron':'@yearly'")
            .refuses(
                "schedule does not exist; no such schedule named 'other'",
                "{'name':'other','only_paused':true}")
            .refuses(
                "dry_run is invalid; cannot be given with 'only_paused'",
                "{'dry_run':true,'only_paused':true}")
            .refuses(
                "schedule is invalid; give either 'cron', such as '30 2 * * *', or 'every', such as '5m'",
                "{'cron':null}",
                "{'cron':'@daily','every':'1h'}");
    text(rules, "cron", 500);
    time(rules, "every", "{'cron':null,'every':'%s'}")
        .refuses(
            "time_zone is invalid; expected a name such as 'Europe/Berlin' or 'UTC'",
            "{'time_zone':'Berlin'}")
        .refuses(
            "cron is invalid; the hour must be from 0 to 23, not '24'", "{'cron':'0 24 * * *'}")
        .refuses("cron is invalid; it names no time in the next 8 years", "{'cron':'0 0 30 2 *'}");
    item(rules)
        .refuses("overlap is invalid; must be 'skip', 'queue' or 'allow'", "{'overlap':'never'}");
    time(rules, "catch_up", "{'catch_up':'%s'}");
    Contract.delay(rules, "jitter", "{'jitter':'%s'}");
    return text(rules, "note", 2000)
        .refuses(
            "headers is invalid; a change needs their real values instead of '...'",
            "{'item':{'headers':{'authorization':'...'}}}")
        .build();
  }

  Rules list() {
    return contract
        .onQueue(Call.SCHEDULES_LIST, "")
        .refuses("limit is invalid; limit cannot be negative", "{'limit':-1}")
        .build();
  }

  Rules delete() {
    return named(Call.SCHEDULES_DELETE, "").build();
  }

  Rules run() {
    return named(Call.SCHEDULES_RUN, "")
        .refuses("schedule does not exist; no such schedule named 'other'", "{'name':'other'}")
        .build();
  }

  private Rules.Builder named(Call<?, ?> call, String more) {
    Rules.Builder rules =
        contract
            .onQueue(call, "'name':'nightly'" + more)
            .refuses("name is invalid; a schedule needs one, such as 'nightly'", "{'name':null}");
    return text(rules, "name", 200)
        .refuses(
            "name is invalid; cannot contain control or invisible characters", "{'name':'a\\nb'}");
  }

  private static Rules.Builder item(Rules.Builder rules) {
    for (String field : List.of("kind", "reference", "encoding", "tenant", "group")) {
      rules.refuses(field + NUL, "{'item':{'" + field + "':'\\u0000'}}");
    }
    return rules
        .refuses("headers" + NUL, "{'item':{'headers':{'a':'\\u0000'}}}")
        .refuses(
            "queue_name is invalid; an item can name its queue only in 'then' and 'parts'",
            "{'item':{'queue_name':'other'}}")
        .refuses("priority is invalid; must be between 1 and 5", "{'item':{'priority':6}}")
        .refuses(
            "item is invalid; a schedule says when, so leave out 'enqueue_at' and 'delay'",
            "{'item':{'delay':'1s'}}")
        .refuses(
            "item is invalid; use 'overlap' in place of 'unique', 'replace' and 'max_delay'",
            "{'item':{'unique':'done'}}")
        .refuses(
            "item is invalid; use 'overlap' in place of 'unique_key'",
            "{'item':{'unique_key':'k'}}");
  }

  private static Rules.Builder text(Rules.Builder rules, String field, int bytesMax) {
    return rules
        .refuses(field + NUL, "{'" + field + "':'a\\u0000'}")
        .refuses(
            field + " is invalid; cannot be greater than '" + bytesMax + "' bytes",
            "{'" + field + "':'" + "é".repeat(bytesMax / 2) + "e'}");
  }

  private static Rules.Builder time(Rules.Builder rules, String field, String breach) {
    return Contract.delay(rules, field, breach)
        .refuses(field + " is invalid; cannot be less than '1s'", breach.formatted("999ms"));
  }
}
