package io.querator.storage.sql;

import io.querator.storage.ServerSetting;
import io.querator.storage.SetupRisk;
import io.querator.storage.sql.ServerProbe.Holder;
import io.querator.storage.sql.ServerProbe.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides which parts of a [ServerProbe]'s successive readings are worth reporting. Used by one
/// thread at a time.
final class RiskAssessment {
  /// A snapshot of this age is reported however few rows it holds back.
  private static final Duration OLD = Duration.ofHours(1);

  /// Busy queues always have many dead rows, so a younger snapshot is never blamed for them.
  private static final Duration BRIEF = Duration.ofSeconds(15);

  private static final long MANY_ROWS = 500_000;

  /// The settings that a start accepts, because a file system or a provider can make them
  /// unnecessary, and that have been unsafe in every reading.
  private final Set<ServerSetting> accepted =
      EnumSet.of(
          ServerSetting.FSYNC, ServerSetting.FULL_PAGE_WRITES, ServerSetting.INNODB_DOUBLEWRITE);

  private final boolean durableWithoutFsync;

  private @Nullable String holderId;
  private long holderSinceNanos;

  /// @param durableWithoutFsync whether the operator has declared that `fsync` is unnecessary
  RiskAssessment(boolean durableWithoutFsync) {
    this.durableWithoutFsync = durableWithoutFsync;
  }

  List<SetupRisk> risks(Reading reading, long nowNanos) {
    accepted.retainAll(reading.unsafe().keySet());
    List<SetupRisk> risks = new ArrayList<>();
    new TreeMap<>(reading.unsafe())
        .forEach((setting, value) -> {
          if (!accepted.contains(setting)
              && !(setting == ServerSetting.FSYNC && durableWithoutFsync)) {
            risks.add(setting.risk(value));
          }
        });
    risk(reading.holder(), nowNanos).ifPresent(risks::add);
    return List.copyOf(risks);
  }

  /// One reading is not enough: an old transaction can take a new snapshot for each statement.
  private Optional<SetupRisk> risk(@Nullable Holder holder, long nowNanos) {
    if (holder == null || !holder.id().equals(holderId)) {
      holderId = holder == null ? null : holder.id();
      holderSinceNanos = nowNanos;
      return Optional.empty();
    }
    Duration age =
        Collections.max(List.of(holder.age(), Duration.ofNanos(nowNanos - holderSinceNanos)));
    return age.compareTo(holder.deadRows() >= MANY_ROWS ? BRIEF : OLD) < 0
        ? Optional.empty()
        : Optional.of(
            new SetupRisk(SetupRisk.SNAPSHOT_HELD, holder.cause(), holder.remedy(), age, null));
  }
}
