package io.querator.cluster.atomix;

import io.atomix.primitive.PrimitiveBuilder;
import io.atomix.primitive.PrimitiveManagementService;
import io.atomix.primitive.PrimitiveType;
import io.atomix.primitive.SyncPrimitive;
import io.atomix.primitive.config.PrimitiveConfig;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.service.AbstractPrimitiveService;
import io.atomix.primitive.service.BackupInput;
import io.atomix.primitive.service.BackupOutput;
import io.atomix.primitive.service.Commit;
import io.atomix.primitive.service.PrimitiveService;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.primitive.service.ServiceExecutor;
import io.querator.cluster.CommandReader;
import io.querator.cluster.OwnershipCommand;
import io.querator.cluster.OwnershipTable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Raft group's only service. It applies commands to the [OwnershipTable], and saves and
/// restores the table's snapshots.
final class OwnershipService extends AbstractPrimitiveService<Object> {
  static final OperationId APPLY = OperationId.command("apply");

  /// The wall clock, in milliseconds since 1970.
  private static final long STARTED_AT = System.currentTimeMillis();

  /// The minimum interval between published views while the log is being replayed.
  private static final long REPLAY_VIEW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final byte[] NOTHING = {};
  private static final Logger log = LoggerFactory.getLogger(OwnershipService.class);

  private final Consumer<OwnershipTable> follower;
  private final CommandReader commands = new CommandReader();
  private OwnershipTable table = new OwnershipTable();
  private long viewedAt = System.nanoTime() - REPLAY_VIEW_NANOS;

  private OwnershipService(Type type) {
    super(type);
    follower = type.follower();
  }

  @Override
  protected void configure(ServiceExecutor executor) {
    executor.handle(APPLY, this::applied);
  }

  private byte[] applied(Commit<byte[]> commit) {
    OwnershipCommand command;
    try {
      command = commands.decode(commit.value());
    } catch (IllegalArgumentException e) {
      // Every replica of this version ignores the command, so they stay consistent.
      log.atError()
          .addKeyValue("index", commit.index())
          .setCause(e)
          .log("ignoring a Raft log entry that this version cannot decode");
      return NOTHING;
    }
    table.apply(commit.index(), command);
    if (isDue(commit)) {
      viewedAt = System.nanoTime();
      follower.accept(table);
    }
    return NOTHING;
  }

  /// Whether to publish the state after this command. Most states are skipped while a starting node
  /// replays its log. A new command may be skipped too if the leader's clock is behind, but the
  /// next tick then publishes its effect.
  private boolean isDue(Commit<byte[]> commit) {
    return commit.wallClockTime().unixTimestamp() >= STARTED_AT
        || System.nanoTime() - viewedAt >= REPLAY_VIEW_NANOS;
  }

  @Override
  public void backup(BackupOutput output) {
    byte[] bytes = table.encode();
    output.writeInt(bytes.length).writeBytes(bytes);
  }

  @Override
  public void restore(BackupInput input) {
    byte[] bytes = input.readBytes(input.readInt());
    table = OwnershipTable.decode(bytes);
    follower.accept(table);
  }

  /// Identifies the service to Atomix.
  ///
  /// @param follower may read the table during the call, but must not keep a reference to it
  record Type(Consumer<OwnershipTable> follower)
      implements PrimitiveType<PrimitiveBuilder, PrimitiveConfig, SyncPrimitive> {
    @Override
    public String name() {
      return "ownership";
    }

    @Override
    public PrimitiveService newService(ServiceConfig config) {
      return new OwnershipService(this);
    }

    @Override
    public PrimitiveConfig newConfig() {
      throw new UnsupportedOperationException("is not configured");
    }

    @Override
    public PrimitiveBuilder newBuilder(
        String primitiveName, PrimitiveConfig config, PrimitiveManagementService management) {
      throw new UnsupportedOperationException("is used by sessions only");
    }
  }
}
