package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.client.message.StorageItemsSearchResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/// A queue with three partitions, in which the jobs of several tenants have ended in turn.
public final class TenantHistory {
  private static final List<String> TENANTS = List.of("acme", "", "globex", "initech");
  private static final int ROUNDS = 6;

  public final String queue;

  /// The references of the jobs, newest first.
  private final List<String> ended = new ArrayList<>();

  public TenantHistory(ChainCalls calls) {
    queue = calls.queue(request -> request.setKeep("1h").setRequestedPartitions(3));
    for (int round = 0; round < ROUNDS; round++) {
      for (String tenant : TENANTS) {
        end(calls, tenant, round % 3 == 1 ? "dead" : "completed");
      }
    }
  }

  private void end(ChainCalls calls, String tenant, String outcome) {
    String reference = tenant + "/" + outcome + "/" + ended.size();
    calls.produce(queue, QueueProduceItem.newBuilder().setTenant(tenant).setReference(reference));
    if (outcome.equals("dead")) {
      calls.fail(calls.lease(queue), "broken", true);
    } else {
      calls.complete(calls.lease(queue), "");
    }
    ended.addFirst(reference);
  }

  /// Ends one more job, and checks the lists.
  public void check(ChainCalls calls) {
    end(calls, "acme", "completed");
    assertThat(list(calls, search -> search.setTenant("acme"))).isEqualTo(endedAs("acme/"));
    assertThat(list(calls, search -> search.setTenant("globex").setOutcome("dead")))
        .isEqualTo(endedAs("globex/dead/"));
    assertThat(list(calls, search -> search.setTenant("acme").setOutcome("cancelled"))).isEmpty();
    assertThat(list(calls, search -> search.setTenant("acme").setOlderThan("30m"))).isEmpty();
    assertThat(list(calls, search -> search.setTenant("nobody"))).isEmpty();
    assertThat(list(calls, search -> search)).containsExactlyInAnyOrderElementsOf(ended);
  }

  public List<String> endedAs(String prefix) {
    return ended.stream().filter(reference -> reference.startsWith(prefix)).toList();
  }

  /// Returns the references of the matching jobs, which it reads in pages of two.
  List<String> list(ChainCalls calls, UnaryOperator<StorageItemsSearchRequest.Builder> filter) {
    StorageItemsSearchRequest.Builder search =
        filter.apply(
            StorageItemsSearchRequest.newBuilder()
                .setQueueName(queue)
                .setState("kept")
                .setSort("newest")
                .setPaged(true)
                .setLimit(2));
    List<StorageItem> items = new ArrayList<>();
    do {
      StorageItemsSearchResponse page = calls.client().searchItems(search.build());
      assertThat(page.getItemsCount()).isLessThanOrEqualTo(2);
      page.getItemsList().forEach(found -> items.add(found.getItem()));
      search.setFrom(page.getNext());
    } while (!search.getFrom().isEmpty());
    assertThat(items).isSortedAccordingTo(Comparator.comparing(StorageItem::getId).reversed());
    return items.stream().map(StorageItem::getReference).toList();
  }
}
