package io.querator.client.task;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.querator.client.work.Handler;
import io.querator.client.work.Item;
import io.querator.client.work.Loop;
import io.querator.client.work.Reject;
import io.querator.client.work.Retired;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Values arrive unchanged, and survive changes to their classes.
final class ValueChecksTest extends WorkflowFixture {
  private static final ZonedDateTime BERLIN =
      ZonedDateTime.parse("2027-01-01T00:30+01:00[Europe/Berlin]");
  private static final Loose LOSSY = new Loose(Map.of("price", new BigDecimal("19.90")));
  private static final String LOSS = "fields[price] would not arrive as it was sent";
  private static final Task<Loose, Void> LOOSE = QUEUE.task("loose", Loose.class);

  record Loose(Map<String, Object> fields) {}

  record Meeting(ZonedDateTime at, OffsetDateTime booked) {}

  record Parcel(int number) {
    public boolean isHeavy() {
      return number > 20;
    }
  }

  record Line(String sku, int coupon) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Sku(String sku) {}

  record Cart(List<Line> lines) {}

  record SmallCart(List<Sku> lines) {}

  @Retired("lines.coupon")
  record RetiredCart(List<Sku> lines) {}

  record Voucher(String sku, int voucher) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Sparse(String sku, @Nullable Integer voucher) {}

  /// Differs each time that it is created.
  record Serial(int number) {
    static final AtomicInteger CREATED = new AtomicInteger();

    Serial {
      number += CREATED.incrementAndGet();
    }
  }

  record Bill(List<Cents> prices, List<Loose> notes) {}

  record Demanding(@JsonProperty(required = true) int count) {}

  record Cents(int amount) {
    Cents {
      amount *= 100;
    }
  }

  record Aliased(String sku, @JsonAlias("coupon") int voucher) {}

  record Numbered(int sku, int coupon) {}

  record Checked(String sku, int coupon, String currency) {
    Checked {
      requireNonNull(currency);
    }
  }

  static final class Folder {
    public String name = "";
    @JsonIgnore public int cache;
    @JsonBackReference public @Nullable Folder parent;
    @JsonManagedReference public Set<Folder> children = new HashSet<>();
  }

  static List<Handler<Input>> lossyHandlers() {
    return List.of(
        item -> item.once("step", Loose.class, () -> LOSSY),
        item -> item.save("saved", LOSSY),
        item -> item.setResult(LOSSY),
        item -> item.then(LOOSE.item(LOSSY).priority(1)),
        item -> {
          if (item.step() == 0) {
            item.split(List.of(LOOSE.item(LOSSY)));
          }
        },
        item -> item.gather("parts", List.of(LOOSE.item(LOSSY)), Boolean.class, _ -> true),
        item -> item.loop("initial", Loose.class, LOSSY, Boolean.class, (_, _) -> Loop.done(true)),
        item -> item.loop("result", Integer.class, 0, Loose.class, (_, _) -> Loop.done(LOSSY)));
  }

  @ParameterizedTest
  @MethodSource("lossyHandlers")
  void refusesAValueThatWouldChange(Handler<Input> handler) {
    run(handler);

    assertThat(job.status().state()).isEqualTo(JobState.DEAD);
    assertThat(job.status().item().getError()).contains(LOSS);
    assertThat(checkpoints()).noneMatch(stored -> stored.getValue().contains("price"));
  }

  @Test
  void refusesToSendSuchAValue() {
    for (Item.Action send :
        List.<Item.Action>of(
            () -> tasks.enqueue(LOOSE, LOSSY),
            () -> tasks.enqueueAsync(LOOSE, LOSSY),
            () -> tasks.outboxRow(LOOSE, LOSSY),
            () -> tasks.worker().handleVoid(LOOSE.cron("0 3 * * *", LOSSY), _ -> {}),
            () -> job.signal("price", LOSSY))) {
      assertThatIllegalArgumentException().isThrownBy(send::run).withMessageContaining(LOSS);
    }
  }

  @Test
  void keepsZonesOnRequest() throws Exception {
    Task<Meeting, Meeting> task = QUEUE.task("meet", Meeting.class, Meeting.class);
    Meeting meeting = new Meeting(BERLIN, BERLIN.toOffsetDateTime());
    assertThatThrownBy(() -> tasks.enqueue(task, meeting))
        .hasMessageContainingAll("payload.at", "namedZones");

    Job<Meeting> named = tasks.enqueue(task.namedZones(), meeting);
    node.run(
        tasks
            .worker()
            .handle(task.namedZones(), item -> item.once("copy", Meeting.class, item::payload))
            .build());

    assertThat(named.result(Duration.ZERO)).isEqualTo(meeting);
  }

  @Test
  void acceptsBackReferencesIgnoredFieldsAndSetsWithoutEquals() {
    Folder root = new Folder();
    for (int n = 0; n < 20; n++) {
      Folder child = new Folder();
      child.name = "child " + n;
      child.cache = n;
      child.parent = root;
      root.children.add(child);
    }

    run(item -> effects.add(item.once("tree", Folder.class, () -> root).children.size()));

    assertCompleted(20);
  }

  @Test
  void acceptsWhatAHelperOfItsOwnRecordWrites() {
    Task<Parcel, Void> task = QUEUE.task("ship", Parcel.class);
    tasks.enqueue(task, new Parcel(30));

    node.crashAfterEachStep()
        .run(
            tasks
                .worker()
                .handleVoid(
                    task, item -> effects.add(item.once("copy", Parcel.class, item::payload)))
                .build());

    assertThat(effects).containsExactly(new Parcel(30));
  }

  @Test
  void rejectsAMissingPrimitiveResult() {
    node.run(
        tasks.worker().handle(QUEUE.task("workflow", Input.class, int.class), _ -> null).build());

    assertRejected("null cannot be read as int");
  }

  @Test
  void roundsNoSignal() {
    job.signal("cents", 19.99);

    run(item -> effects.add(item.waitFor("cents", Integer.class)));

    assertRejected("expected an integer");
  }

  private <V> void deployLoop(Class<V> type, V initial) {
    run(item ->
        item.loop(
            "loop",
            type,
            initial,
            Boolean.class,
            (round, state) -> {
              round.waitFor("go", Boolean.class);
              return Loop.done(effects.add(state));
            }));
  }

  private void assertGivenBack(String reason) {
    assertThat(effects).isEmpty();
    assertThat(job.status().state()).isEqualTo(JobState.WAITING);
    assertThat(checkpoints())
        .filteredOn(one -> one.getName().equals("querator:unreadable"))
        .singleElement()
        .satisfies(one -> assertThat(one.getValue()).contains(reason).doesNotContain("secret"));
  }

  @Test
  void waitsUntilANestedFieldIsRetired() {
    deployLoop(Cart.class, new Cart(List.of(new Line("secret", 5))));
    job.signal("go", true);

    deployLoop(SmallCart.class, new SmallCart(List.of()));
    assertGivenBack("'lines.coupon' is unknown");
    deployLoop(RetiredCart.class, new RetiredCart(List.of()));

    assertCompleted(new RetiredCart(List.of(new Sku("secret"))));
  }

  @Test
  void namesARenamedMistypedOrMissingFieldWithoutItsValue() {
    deployLoop(Line.class, new Line("secret", 5));
    job.signal("go", true);

    deployLoop(Voucher.class, new Voucher("", 0));
    assertGivenBack("'coupon' is unknown, and 'voucher' is missing");
    deployLoop(Numbered.class, new Numbered(0, 0));
    assertGivenBack("'sku' cannot be read as int");
    deployLoop(Checked.class, new Checked("", 0, ""));
    assertGivenBack("lacks currency");
    deployLoop(Aliased.class, new Aliased("", 0));

    assertCompleted(new Aliased("secret", 5));
  }

  @Test
  void givesBackASavedValueThatItCannotRead() {
    run(item -> {
      item.save("cursor", new Line("secret", 5));
      item.waitFor("go", Boolean.class);
    });
    job.signal("go", true);

    run(item -> effects.add(item.saved("cursor", Voucher.class)));

    assertGivenBack("the saved value 'cursor'");
  }

  @Test
  void delaysAFailureHandlerThatCannotReadAStep() {
    node.run(
        tasks
            .worker()
            .handleVoid(
                WORKFLOW,
                item -> {
                  item.once("hold", Line.class, () -> new Line("a", 5));
                  throw new Reject("no");
                })
            .onFailureFinal(
                WORKFLOW, (failed, _) -> effects.add(failed.saved("hold", Voucher.class)))
            .build());
    node.run(
        tasks
            .worker()
            .onFailureFinal(WORKFLOW, (failed, _) -> effects.add(failed.saved("hold", Line.class)))
            .build());

    assertRejected("no", Optional.of(new Line("a", 5)));
  }

  @ParameterizedTest
  @ValueSource(classes = {Checked.class, Demanding.class})
  void givesBackANewJobWhoseRequiredArgumentWasRenamed(Class<? extends Record> type) {
    node.run(tasks.worker().handleVoid(QUEUE.task("workflow", type), effects::add).build());

    assertGivenBack("'number' is unknown");
  }

  @Test
  void carriesANewFieldIntoAResultThatIsTheState() {
    deployLoop(Line.class, new Line("a", 5));
    job.signal("go", true);

    run(item -> {
      item.loop("loop", Sku.class, new Sku(""), Sku.class, (_, state) -> Loop.done(state));
      item.waitFor("end", Boolean.class);
    });
    job.signal("end", true);
    run(item ->
        effects.add(
            item.loop(
                "loop", Line.class, new Line("", 0), Line.class, (_, state) -> Loop.done(state))));

    assertCompleted(new Line("a", 5));
  }

  @Test
  void takesNoRejectionForAnUnreadableValue() {
    run(item -> {
      try {
        item.once("card", failing("card", new Reject("declined")));
      } catch (Reject e) {
        item.pause("nap", DAY);
        effects.add(item.saved("card", Line.class));
      }
    });

    assertRejected("declined", "card");
  }

  @Test
  void erasesNoFieldOfTheElementsOfAState() {
    deployLoop(Line[].class, new Line[] {new Line("secret", 5)});
    job.signal("go", true);

    deployLoop(Sku[].class, new Sku[0]);

    assertGivenBack("'coupon' is unknown");
  }

  @Test
  void refusesARecordWhoseConstructorChangesItAgain() {
    assertThatThrownBy(() -> tasks.enqueue(QUEUE.task("pay", Cents.class), new Cents(5)))
        .hasMessageContaining("payload.amount would not arrive");
  }

  @Test
  void noticesARenamedFieldInAStateThatOmitsNulls() {
    deployLoop(Line.class, new Line("secret", 5));
    job.signal("go", true);

    deployLoop(Sparse.class, new Sparse("", null));

    assertGivenBack("'coupon' is unknown, and 'voucher' is missing");
  }

  @Test
  void refusesAValueThatItsConstructorChanges() {
    Task<Serial, Void> task = QUEUE.task("serial", Serial.class);
    Serial serial = new Serial(0);

    assertThatThrownBy(() -> tasks.enqueue(task, serial)).hasMessageContaining("payload.number");
    node.runFor(Duration.ZERO, worker(item -> item.then(task.item(serial))));
    assertThat(job.status().item().getError()).contains("payload.number");
  }

  @Test
  void findsAChangeInsideAListOfRecords() {
    Task<Bill, Void> task = QUEUE.task("bill", Bill.class);
    List<Cents> prices = List.of(new Cents(0), new Cents(5));

    tasks.enqueue(task, new Bill(prices.subList(0, 1), List.of(new Loose(Map.of("a", 1)))));

    assertThatThrownBy(() -> tasks.enqueue(task, new Bill(prices, List.of())))
        .hasMessageContaining("payload.prices[1].amount");
    assertThatThrownBy(() -> tasks.enqueue(task, new Bill(List.of(), List.of(LOSSY))))
        .hasMessageContaining("payload.notes[0]." + LOSS);
  }
}
