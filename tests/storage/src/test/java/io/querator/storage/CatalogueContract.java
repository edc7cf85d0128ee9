package io.querator.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.catalog.Catalogue;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.Location;
import io.querator.storage.catalog.PartitionRecord;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.PauseHistory.Span;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.QueueOptions;
import io.querator.storage.catalog.QueueRecord;
import io.querator.storage.catalog.Redrive;
import io.querator.storage.catalog.Redrive.Kept;
import io.querator.storage.catalog.Redrive.Progress;
import io.querator.storage.catalog.Redrive.Selection;
import io.querator.storage.catalog.Relocation;
import io.querator.storage.catalog.TenantRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What every [Catalogue] must do. Each test uses names of its own, so that a database may be
/// shared.
public abstract class CatalogueContract {
  private static final PauseHistory PAUSES =
      new PauseHistory(
          List.of(new Span(1, 2), new Span(3, PauseHistory.OPEN)),
          Map.of("", List.of(new Span(4, PauseHistory.OPEN)), "$a.\"b\" 😀", List.of()),
          5);

  private String prefix = "";

  @BeforeEach
  void choosePrefix() {
    prefix = UUID.randomUUID() + " ";
  }

  /// The catalogue under test, the same during a test.
  protected abstract Catalogue catalogue();

  private QueueRecord queue(String name, long version, int partitions) {
    List<PartitionRecord> records = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      PartitionRecord unmoved =
          new PartitionRecord(
              i,
              new PartitionKey(i % 2 == 0 ? Long.MIN_VALUE + i : i),
              "storage " + i,
              i % 3 == 0 ? PartitionRecord.State.DRAINING : PartitionRecord.State.ACTIVE);
      PartitionKey fresh = new PartitionKey(Long.MAX_VALUE - i);
      records.add(
          switch (i % 4) {
            case 1 -> unmoved.relocating(new Relocation("other 'quoted' 😀", null));
            case 2 -> unmoved.at(new Location("other", fresh));
            case 3 -> unmoved.relocating(new Relocation("other", fresh));
            default -> unmoved;
          });
    }
    return new QueueRecord(
        prefix + name,
        version,
        "_system",
        Instant.parse("2026-03-29T00:59:59.999999Z"),
        Instant.parse("1999-12-31T23:59:59.000001Z"),
        new QueueDefinition(
            "dead 'quoted' \\ 😀",
            "",
            Duration.ofNanos(1_000),
            Duration.ofDays(365_000).plusNanos(7_000),
            65_536,
            partitions,
            partitions == 0
                ? RetryRule.NONE
                : new RetryRule(Duration.ofNanos(3_000), Duration.ofDays(1), 1.7, true),
            partitions == 0 ? Pause.NONE : new Pause(true, false, "'until' \"four\" \\ 😀"),
            partitions == 0 ? null : redrive(partitions),
            flow(partitions),
            partitions == 0 ? PauseHistory.NONE : PAUSES,
            new QueueOptions(
                true,
                Map.of("Team", "a 😀", "empty", ""),
                Map.of("DelaySeconds", "5"),
                partitions % 2 == 1),
            new KeepRule(Duration.ofHours(partitions), false, List.of()),
            partitions == 0
                ? null
                : new PushTarget(
                    "",
                    List.of("https://"),
                    List.of("whsec_a"),
                    Map.of("X-A.b", "'é'"),
                    Duration.ofSeconds(30),
                    partitions,
                    "plain"),
            new DeadLetterRule(partitions == 0, partitions % 2 == 1, partitions > 1)),
        records,
        partitions + 1,
        Instant.EPOCH);
  }

  private static Flow flow(int tenants) {
    List<TenantRule> rules = new ArrayList<>();
    for (int i = 0; i < tenants; i++) {
      String name = i == 0 ? "" : i + "'\"\\" + "😀".repeat(494);
      rules.add(new TenantRule(name, i / 3.0, new FlowLimit(i, i / 7.0, 2 * i, i % 2 == 1)));
    }
    FlowLimit limit = new FlowLimit(2 * tenants, tenants / 9.0, 3 * tenants, false);
    return new Flow(Duration.ofMillis(tenants), limit, tenants, rules);
  }

  private static Redrive redrive(int partitions) {
    Instant now = Instant.parse("2026-03-29T00:59:59.999999Z");
    boolean ended = partitions % 2 == 0;
    return new Redrive(
        "id",
        "to 'quoted' 😀",
        new Selection("", "a \\ \"reference\"", ended ? "an error" : null, now),
        7,
        ended ? 0 : 50,
        now,
        new Progress(3, 1_000_000, new Kept(1, 2, 3, 4, 5, 6), ended ? now : null, ended));
  }

  @Test
  void keepsEveryFieldOfAQueue() {
    QueueRecord queue = queue("a/b 'c' \"d\" ../😀", 1, 5);
    QueueRecord empty = queue("", 1, 0);

    assertThat(catalogue().create(queue)).isTrue();
    assertThat(catalogue().create(empty)).isTrue();

    assertThat(catalogue().queue(queue.name())).contains(queue);
    assertThat(catalogue().queue(empty.name())).contains(empty);
    assertThat(catalogue().queue(prefix + "none")).isEmpty();
  }

  @Test
  void keepsAThousandPartitionsAndTenants() {
    QueueRecord queue = queue("large", 1, 1_000);

    catalogue().create(queue);

    assertThat(catalogue().queue(queue.name())).contains(queue);
  }

  @Test
  void createsANameOnce() {
    catalogue().create(queue("a", 1, 1));

    assertThat(catalogue().create(queue("a", 1, 2))).isFalse();

    assertThat(catalogue().queue(prefix + "a")).contains(queue("a", 1, 1));
  }

  @Test
  void listsQueuesInTheOrderOfTheirBytes() {
    List<String> names = List.of("A", "Z", "a", "aa", "b", "é", "ｚ", "😀");
    for (String name : List.of("é", "😀", "b", "Z", "ｚ", "aa", "a", "A")) {
      catalogue().create(queue(name, 1, 1));
    }

    List<QueueRecord> queues = catalogue().queues();

    assertThat(queues)
        .filteredOn(queue -> queue.name().startsWith(prefix))
        .extracting(queue -> queue.name().substring(prefix.length()))
        .containsExactlyElementsOf(names);
  }

  @Test
  void replacesTheVersionBefore() {
    catalogue().create(queue("a", 1, 1));

    assertThat(catalogue().replace(queue("a", 2, 3))).isTrue();
    assertThat(catalogue().replace(queue("a", 2, 4))).isFalse();
    assertThat(catalogue().replace(queue("a", 4, 4))).isFalse();
    assertThat(catalogue().replace(queue("none", 2, 4))).isFalse();

    assertThat(catalogue().queue(prefix + "a")).contains(queue("a", 2, 3));
  }

  @Test
  void deletesAtAVersion() {
    catalogue().create(queue("a", 1, 1));

    assertThat(catalogue().delete(prefix + "a", 2)).isFalse();
    assertThat(catalogue().delete(prefix + "none", 1)).isFalse();
    assertThat(catalogue().delete(prefix + "a", 1)).isTrue();
    assertThat(catalogue().delete(prefix + "a", 1)).isFalse();

    assertThat(catalogue().queue(prefix + "a")).isEmpty();
    assertThat(catalogue().create(queue("a", 1, 2))).isTrue();
  }

  @Test
  void letsOneOfManyChangesWin() {
    catalogue().create(queue("a", 1, 1));

    List<CompletableFuture<Boolean>> changes =
        IntStream.range(0, 8)
            .mapToObj(i -> Async.supply(() -> catalogue().replace(queue("a", 2, i))))
            .toList();

    assertThat(changes.stream().filter(CompletableFuture::join)).hasSize(1);
  }
}
