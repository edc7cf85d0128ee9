package io.querator.client.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.QueratorClient;
import io.querator.client.internal.base.Endings;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FakeQueueTest {
  private final FakeQueue queue = new FakeQueue();

  /// Never called.
  private final QueratorClient client = QueratorClient.to(URI.create("http://querator.invalid"));

  record Mail(String to, Instant at) {}

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void runsASplitAndKeepsItsResultAndFollowUps() {
    Worker.Builder worker =
        Worker.builder(client, "q")
            .handle("part", Integer.class, item -> item.setResult(item.payload() * 2))
            .handle(
                "sum",
                Integer.class,
                item -> {
                  if (item.step() == 0) {
                    item.split(List.of(NewItem.json(1).kind("part"), NewItem.json(2).kind("part")));
                  } else {
                    item.setResult(
                        item.parts().stream().mapToInt(part -> part.result(Integer.class)).sum());
                    item.then(NewItem.json("done").queue("mail"));
                  }
                });
    String id = queue.produce(NewItem.json(0).kind("sum")).id();

    Worker built = worker.build();
    assertThat(queue.drain(built)).as("the split").hasSize(1);
    assertThat(queue.drain(built)).as("the parts").hasSize(2);
    assertThat(queue.drain(built)).as("the join").hasSize(1);

    assertThat(queue.result(id, Integer.class)).contains(6);
    assertThat(queue.queue("mail").payloads(String.class)).containsExactly("done");
  }

  @Test
  void recordsWhatIsProducedOnceForAKey() {
    Mail mail = new Mail("ada", Instant.EPOCH);

    queue.produce(NewItem.json(mail).idempotencyKey("k"));

    assertThat(queue.produce(NewItem.json(mail).idempotencyKey("k")).repeated()).isTrue();
    assertThat(queue.items()).containsExactly(NewItem.json(mail).idempotencyKey("k"));
    assertThat(queue.payloads(Mail.class)).containsExactly(mail);
  }

  @Test
  void leadsItemsThroughTheMiddlewareToTheHandlerOfTheirKind() {
    List<String> seen = new ArrayList<>();
    Worker.Builder worker =
        Worker.builder(client, "q")
            .handle("mail", Mail.class, item -> seen.add(item.payload().to()))
            .handle(Codec.text(), item -> seen.add(item.payload()));
    for (String name : List.of("outer", "inner")) {
      worker.use((_, next) -> {
        seen.add(name);
        next.proceed();
      });
    }
    queue.produceAll(List.of(NewItem.json(Map.of("to", "ada")).kind("mail"), NewItem.text("hi")));

    assertThat(queue.drain(worker.build())).containsExactly(Endings.COMPLETED, Endings.COMPLETED);
    assertThat(seen).containsExactly("outer", "inner", "ada", "outer", "inner", "hi");
  }

  @Test
  void choosesTheMostSpecificHandler() {
    List<String> seen = new ArrayList<>();
    Worker worker =
        Worker.builder(client, List.of("a", "b"))
            .handle(String.class, _ -> seen.add("any"))
            .handleQueue("a", String.class, _ -> seen.add("a"))
            .handle("x", String.class, _ -> seen.add("x"))
            .handle("y", String.class, _ -> seen.add("y"))
            .handleQueue("a", "x", String.class, _ -> seen.add("a/x"))
            .build();

    for (String name : List.of("a", "b")) {
      queue.produceAll(Stream.of("x", "y", "z").map(NewItem.text("")::kind).toList());
      queue.drain(worker, name);
    }

    assertThat(seen).containsExactly("a/x", "y", "a", "x", "y", "any");
  }

  @Test
  void leadsUrgentItemsFirst() {
    List<Integer> seen = new ArrayList<>();
    Worker worker =
        Worker.builder(client, "q").handle(Codec.text(), item -> seen.add(item.priority())).build();
    queue.produceAll(List.of(NewItem.text("plain"), NewItem.text("urgent").priority(1)));

    queue.drain(worker);

    assertThat(seen).containsExactly(1, 3);
  }

  @Test
  void keepsAGroupBehindItsFailedItem() {
    List<String> seen = new ArrayList<>();
    Handler<String> failsOnce =
        item -> {
          seen.add(item.payload());
          if (seen.size() == 1) {
            throw new RetryLater("once");
          }
        };
    Worker worker = Worker.builder(client, "q").handle(Codec.text(), failsOnce).build();
    queue.produce(NewItem.text("replaced").group("g").replace());
    queue.produce(NewItem.text("b").group("g"));
    queue.produce(NewItem.text("a").group("g").replace());
    queue.produce(NewItem.text("other").group("g").tenant("t"));

    queue.drain(worker);
    queue.drain(worker);

    assertThat(seen).containsExactly("a", "other", "a", "b");
  }

  @Test
  void leavesDuplicatesOut() {
    NewItem item = NewItem.text("").group("g");
    List<NewItem> rules =
        List.of(
            item.uniqueFor(Duration.ofHours(1)), item.uniqueUntilDone(), item.uniqueWhileWaiting());
    List<Produced> whileRunning = new ArrayList<>();
    Worker worker =
        Worker.builder(client, "q")
            .handle(Codec.text(), _ -> whileRunning.addAll(queue.produceAll(rules)))
            .build();

    List<Produced> first = queue.produceAll(rules);
    queue.drain(worker);

    assertThat(first).extracting(Produced::duplicate).containsExactly(false, true, true);
    assertThat(whileRunning).extracting(Produced::duplicate).containsExactly(true, true, false);
    assertThat(queue.items()).hasSize(2);
  }

  @Test
  void withoutAKeyLeavesOutOnlyUniqueItemsOfTheSameKind() {
    NewItem plain = NewItem.text("").group("g");
    NewItem unique = plain.uniqueWhileWaiting();

    assertThat(queue.produceAll(List.of(plain, unique, unique.kind("other"), unique)))
        .extracting(Produced::duplicate)
        .containsExactly(false, false, false, true);
  }

  @Test
  void leavesOutOnlyTheDuplicatesOfAUniqueKey() {
    NewItem item = NewItem.text("").group("g");

    assertThat(
            queue.produceAll(
                List.of(item, item.uniqueKey("a"), item.uniqueKey("b"), item.uniqueKey("a"))))
        .extracting(Produced::duplicate)
        .containsExactly(false, false, false, true);
  }

  @Test
  void rejectsWhatCannotBeDecoded() {
    Worker worker = Worker.builder(client, "q").handle(Mail.class, _ -> {}).build();
    queue.produceAll(Stream.of("", "null", "{", "[]", "{} x").map(NewItem::text).toList());

    assertThat(queue.drain(worker))
        .hasSize(5)
        .allMatch(ending -> ending.error().startsWith("cannot decode the payload"));
    assertThat(queue.drain(worker)).isEmpty();
  }

  @Test
  void keepsAnItemWhereTheProgramIsAtFault() {
    Worker worker = Worker.builder(client, "q").handle("abstract", Runnable.class, _ -> {}).build();
    queue.produceAll(List.of(NewItem.text("{}").kind("abstract"), NewItem.text("{}").kind("new")));

    assertThat(queue.drain(worker))
        .map(Ending::kind)
        .containsExactly(Ending.Kind.RETRIED, Ending.Kind.RELEASED);
    assertThat(queue.drain(worker)).hasSize(2);
  }

  @Test
  void cutsAnErrorBetweenCharacters() {
    Handler<String> handler =
        item -> {
          throw new RetryLater(Duration.ofHours(1), item.payload());
        };

    Ending ending = FakeQueue.runItem(handler, "€".repeat(1000));

    assertThat(ending.error()).isEqualTo("€".repeat(666));
    assertThat(ending.delay()).hasHours(1);
  }
}
