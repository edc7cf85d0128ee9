package io.querator.service.storage;

import io.querator.client.GoDuration;
import io.querator.queue.time.DatabaseClocks;
import io.querator.queue.time.DeletionHold;
import io.querator.queue.time.NodeClock;
import io.querator.service.finding.Finding;
import io.querator.storage.Micros;
import io.querator.storage.PartitionStore;
import io.querator.storage.StorageException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the node's calendar time with the system clock and with each database's clock. It makes
/// the [NodeClock] follow a forward jump that the first storage confirms, and reports every other
/// difference. Thread-safe, but only one thread at a time may compare a given storage.
public final class ClockWatch {
  private static final Duration TOLERANCE = Micros.duration(NodeClock.TOLERANCE_MICROS);

  private static final Logger log = LoggerFactory.getLogger(ClockWatch.class);

  private final NodeClock clock;
  private final DatabaseClocks databases;
  private final String firstStorage;
  private final Map<String, Comparison> last = new ConcurrentHashMap<>();
  private volatile Consumer<Storage> jumped = _ -> {};

  /// @param databaseLead how far the database is ahead of calendar time, or zero if they agree
  /// @param jumpedMicros see [NodeClock#jumpedMicros]
  /// @param offset see [DatabaseClocks#lastOffset]
  private record Comparison(
      Duration databaseLead, Optional<Finding> finding, long jumpedMicros, long offset) {}

  public ClockWatch(DatabaseClocks databases, Storage first) {
    this.databases = databases;
    clock = databases.nodeClock();
    firstStorage = first.name();
  }

  /// @param action is called for a storage after its clock or the node's calendar time has jumped
  public void onJump(Consumer<Storage> action) {
    jumped = action;
  }

  /// Reads the database's clock, which normally takes one query. Blocks.
  ///
  /// @throws StorageException if the database cannot be queried
  void compare(Storage storage) {
    PartitionStore store = storage.store();
    Instant before = clock.calendar().instant();
    Instant databaseTime = databases.read(store);
    if (storage.name().equals(firstStorage)) {
      follow(databaseTime);
    }
    Duration databaseLead = lead(databaseTime, before);
    Duration systemLead = lead(clock.system().instant(), before);
    Comparison now =
        new Comparison(
            databaseLead,
            finding(storage.name(), databaseLead, systemLead),
            clock.jumpedMicros(),
            databases.lastOffset(store));
    Comparison previous = last.put(storage.name(), now);
    if (previous == null) {
      previous = new Comparison(Duration.ZERO, Optional.empty(), 0, now.offset());
    }
    if (now.jumpedMicros() != previous.jumpedMicros()
        || Math.abs(now.offset() - previous.offset()) > NodeClock.TOLERANCE_MICROS) {
      jumped.accept(storage);
    }
    if (!now.finding().map(Finding::kind).equals(previous.finding().map(Finding::kind))) {
      logChange(storage, now.finding());
    }
  }

  private void follow(Instant databaseTime) {
    Duration jump = clock.follow(databaseTime);
    if (!jump.isZero()) {
      log.atWarn()
          .addKeyValue("by", text(jump))
          .log("followed a forward jump of the clock; expiry ignores it for ten minutes");
    }
  }

  /// Returns how far another clock is ahead of calendar time, or zero if they agree. That clock was
  /// read at some moment since `before`, and a slow answer must not be mistaken for clock skew.
  private Duration lead(Instant other, Instant before) {
    Instant after = clock.calendar().instant();
    if (other.isBefore(before.minus(TOLERANCE))) {
      return before.until(other);
    }
    return other.isAfter(after.plus(TOLERANCE)) ? after.until(other) : Duration.ZERO;
  }

  private Optional<Finding> finding(String storage, Duration databaseLead, Duration systemLead) {
    if (databaseLead.isZero()) {
      return systemLead.isZero() || !storage.equals(firstStorage)
          ? Optional.empty()
          : Optional.of(systemClockJumped(systemLead));
    }
    boolean bothWentBack =
        systemLead.isNegative() && systemLead.minus(databaseLead).abs().compareTo(TOLERANCE) <= 0;
    return Optional.of(
        (bothWentBack ? setBack(systemLead) : skew(databaseLead)).inStorage(storage));
  }

  private static Finding systemClockJumped(Duration lead) {
    return Finding.warning(
        "system_clock_jumped",
        "The system clock is %s the node's time. The node ignores this jump, because the database does not confirm it."
            .formatted(relation(lead)),
        "Check NTP on both machines. Do not restart the node until their clocks agree, because it would start with the system clock's time.");
  }

  private static Finding setBack(Duration lead) {
    return Finding.warning(
        "clock_set_back",
        "The system clock and the database's clock are %s the node's time, which never goes back. Scheduled items can be early by that much."
            .formatted(relation(lead)),
        "If those two clocks are right, restart the node. Delays that it has already stored then end later by that much.");
  }

  private static Finding skew(Duration lead) {
    return Finding.warning(
        "clock_skew",
        "The database's clock is %s the node's time.".formatted(relation(lead)),
        "Check NTP on both machines, and correct the wrong clock before you restart any node. A node follows a forward correction by itself.");
  }

  private static void logChange(Storage storage, Optional<Finding> finding) {
    finding.ifPresentOrElse(
        found ->
            log.atWarn()
                .addKeyValue("storage", storage.name())
                .addKeyValue("problem", found.cause())
                .addKeyValue("remedy", found.remedy())
                .log("the clocks disagree"),
        () -> log.atInfo().addKeyValue("storage", storage.name()).log("the clocks agree again"));
  }

  /// Returns the clocks that disagree, and a jump that the node has followed in the last ten
  /// minutes.
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    last.values().forEach(comparison -> comparison.finding().ifPresent(findings::add));
    DeletionHold hold = clock.hold();
    long leftMicros = hold.until() - Micros.of(clock.instant());
    if (leftMicros > 0) {
      findings.add(
          Finding.warning(
              "clock_jumped",
              "The node has followed a forward jump of the clock by %s. Expiry and retention ignore the jump for another %s."
                  .formatted(
                      text(Micros.duration(hold.jumpMicros())), text(Micros.duration(leftMicros))),
              "If the time is right, as after a sleep, do nothing. Otherwise stop the node now, and correct the clocks before you start it."));
    }
    return findings;
  }

  /// Returns the storages whose clocks differ from the node's calendar time.
  public List<StorageTrouble> troubles() {
    List<StorageTrouble> troubles = new ArrayList<>();
    last.forEach((storage, comparison) -> {
      if (!comparison.databaseLead().isZero()) {
        troubles.add(
            new StorageTrouble(StorageTrouble.CLOCK, storage, comparison.databaseLead().negated()));
      }
    });
    return troubles;
  }

  private static String relation(Duration lead) {
    return text(lead.abs()) + (lead.isNegative() ? " behind" : " ahead of");
  }

  /// Rounds to whole seconds.
  private static String text(Duration time) {
    return GoDuration.format(time.plusMillis(500).truncatedTo(ChronoUnit.SECONDS));
  }
}
