package io.querator.node.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.querator.node.contract.ApiClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Queues that version 0.8.0 can store: a blocked group in strict order, a topic whose subscribers
/// are behind by different amounts, and a join whose parts have not all been sent. A released node
/// stores them with [#fill], and this build continues with [#finish].
public final class EventQueues extends QueueCalls {
  private static final String STRICT = ",'strict_order':true,'retry_delay_max':'1s'";

  public EventQueues(ApiClient api) {
    super(api);
  }

  public void fill() {
    fillBlockedGroup();
    fillTopic();
    fillJoin();
  }

  public void finish() {
    assertAll(this::finishBlockedGroup, this::finishTopic, this::finishJoin);
  }

  private void fillBlockedGroup() {
    create("ledger", 1, STRICT);
    produce("ledger", event("a 1"), event("a 2"));
    assertThat(lease("ledger")).containsExactly("a 1");
    reject("ledger", "a 1");
    awaitBlockedGroups(1);
  }

  private void finishBlockedGroup() {
    awaitBlockedGroups(1);

    assertThat(work("ledger", 2)).containsExactly("a 1", "a 2");
    awaitBlockedGroups(0);
  }

  private void awaitBlockedGroups(int expected) {
    await()
        .untilAsserted(() ->
            assertThat(call("queue.explain", "ledger", "").at("/figures/blocked_groups").asInt())
                .isEqualTo(expected));
  }

  /// One subscriber has the first two of four events, and the other has none.
  private void fillTopic() {
    create("changes", 1, ",'keep':'720h','topic':true");
    for (String subscriber : List.of("projection", "archive")) {
      create(subscriber, 1, STRICT);
      call("subscriptions.put", "changes", ",'to':'%s'".formatted(subscriber));
    }
    call("queue.pause", "archive", ",'produce':true");
    produce("changes", event("a 1"), event("b 1"));
    await().until(() -> payloads("projection", 0).size() == 2);
    call("queue.pause", "projection", ",'produce':true");
    produce("changes", event("a 2"), event("b 2"));
    await().until(() -> payloads("changes", 0).isEmpty());
  }

  private void finishTopic() {
    assertThat(payloads("projection", 0)).containsExactlyInAnyOrder("a 1", "b 1");
    assertThat(payloads("archive", 0)).isEmpty();
    produce("changes", event("a 3"));

    for (String subscriber : List.of("projection", "archive")) {
      call("queue.resume", subscriber, "");
      assertThat(work(subscriber, 5))
          .containsExactlyInAnyOrder("a 1", "a 2", "a 3", "b 1", "b 2")
          .containsSubsequence("a 1", "a 2", "a 3")
          .containsSubsequence("b 1", "b 2");
      assertThat(payloads(subscriber, 0)).isEmpty();
    }
  }

  /// Of four parts, one has reported, one is leased, and two wait for a paused queue.
  private void fillJoin() {
    create("reports", 1, "");
    create("sums", 1, "");
    create("charts", 1, "");
    call("queue.pause", "charts", ",'produce':true");
    produce("reports", "{'utf8':'report'}");
    assertThat(lease("reports")).containsExactly("report");
    String id = id("reports", "report");
    List<String> parts =
        Stream.of("sums 0", "sums 1", "charts 2", "charts 3")
            .map(part -> "{'queue_name':'%s','utf8':'%s'}".formatted(part.split(" ", 2)[0], part))
            .toList();
    call("queue.split", "reports", ",'id':'%s','parts':%s".formatted(id, parts));
    awaitPayloads("sums", "sums 0", "sums 1");
    assertThat(lease("sums")).hasSize(2);
    done("sums", "sums 0", "'result':'0'");
    await().until(() -> results(id).equals(List.of("0")));
  }

  private void finishJoin() {
    assertThat(payloads("charts", 0)).isEmpty();

    call("queue.resume", "charts", "");
    awaitPayloads("charts", "charts 2", "charts 3");
    assertThat(lease("charts")).hasSize(2);
    done("charts", "charts 3", "'result':'3'");
    done("charts", "charts 2", "'result':'2'");
    done("sums", "sums 1", "'result':'1'");

    assertThat(lease("reports")).containsExactly("report");
    assertThat(results(id("reports", "report"))).containsExactly("0", "1", "2", "3");
  }

  private List<String> results(String id) {
    return call("queue.parts", "reports", ",'id':'%s'".formatted(id)).findValuesAsText("result");
  }

  /// Leases and completes items until it has seen that many, and returns their payloads in order.
  private List<String> work(String queue, int items) {
    List<String> seen = new ArrayList<>();
    while (seen.size() < items) {
      List<String> leased = lease(queue);
      complete(queue, leased.toArray(String[]::new));
      seen.addAll(leased);
    }
    return seen;
  }

  /// The first letter of the payload is the item's group.
  private static String event(String payload) {
    return "{'utf8':'%s','group':'%c'}".formatted(payload, payload.charAt(0));
  }
}
