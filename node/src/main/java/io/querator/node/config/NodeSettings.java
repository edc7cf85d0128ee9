package io.querator.node.config;

import static java.util.Objects.requireNonNull;

import io.querator.queue.PartitionLimits;
import io.querator.service.ServiceSettings;
import io.querator.storage.setting.Range;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// All settings of a node. [#DEFAULT] holds the defaults.
///
/// @param expandVariables whether `${NAME}` in the settings file stands for an environment variable
/// @param name the node's name, which is stored with the partitions that it opens: 1 to 64 letters,
///   digits, `.`, `_` or `-`. Defaults to the host name
/// @param listen where clients connect to
/// @param data the folder of the embedded database and of this node's part of the ownership table
/// @param apply a file of queue definitions that the node applies when it starts
/// @param hold whether the node runs no push delivery, schedules and outboxes
/// @param startTimeout how long startup tries to reach the storages before it fails
/// @param shutdownTimeout how long shutdown waits for requests in flight
/// @param storages one or more
public record NodeSettings(
    boolean expandVariables,
    @Nullable String name,
    HostPort listen,
    Path data,
    @Nullable Path apply,
    boolean hold,
    @Range(min = "1s", max = "1h") Duration startTimeout,
    @Range(min = "1s", max = "10m") Duration shutdownTimeout,
    AccessSettings access,
    HttpLimitSettings http,
    TlsSettings tls,
    ServiceSettings queue,
    List<StorageSettings> storages,
    List<OutboxSettings> outboxes,
    PushSettings push,
    LogSettings log,
    MetricSettings metrics,
    TraceSettings traces,
    HealthSettings health,
    DashboardSettings dashboard,
    SqsApiSettings sqs,
    ClusterSettings cluster) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final int STORAGES_MAX = 64;

  public static final NodeSettings DEFAULT =
      new NodeSettings(
          true,
          null,
          new HostPort("localhost", 2319),
          Path.of("./data"),
          null,
          false,
          Duration.ofMinutes(5),
          Duration.ofSeconds(30),
          AccessSettings.DEFAULT,
          HttpLimitSettings.DEFAULT,
          TlsSettings.DEFAULT,
          ServiceSettings.DEFAULT,
          List.of(StorageSettings.DEFAULT),
          List.of(OutboxSettings.DEFAULT),
          PushSettings.DEFAULT,
          LogSettings.DEFAULT,
          MetricSettings.DEFAULT,
          TraceSettings.DEFAULT,
          HealthSettings.DEFAULT,
          DashboardSettings.DEFAULT,
          SqsApiSettings.DEFAULT,
          ClusterSettings.DEFAULT);

  public NodeSettings {
    if (name != null && !NAME.matcher(name).matches()) {
      throw new SettingException("name", nameMustBe(name));
    }
    requireNonNull(listen, "listen");
    requireNonNull(data, "data");
    requireNonNull(access, "access");
    requireNonNull(http, "http");
    requireNonNull(tls, "tls");
    requireNonNull(queue, "queue");
    storages = List.copyOf(storages);
    outboxes = List.copyOf(outboxes);
    requireNonNull(push, "push");
    requireNonNull(log, "log");
    requireNonNull(metrics, "metrics");
    requireNonNull(traces, "traces");
    requireNonNull(health, "health");
    requireNonNull(dashboard, "dashboard");
    requireNonNull(sqs, "sqs");
    requireNonNull(cluster, "cluster");
    checkPartition(queue.partition());
    checkStorages(storages);
    OutboxSettings.checkAll(outboxes, storages);
    if (storages.stream().anyMatch(storage -> storage.url().isMemory())
        && (storages.size() > 1 || cluster.seeds() != null)) {
      throw new SettingException(
          "storages",
          "'memory' is for tests with one node: leave out cluster.seeds and all other storages");
    }
  }

  /// Whether its storage is `memory`.
  public boolean keepsNothing() {
    return storages.getFirst().url().isMemory();
  }

  /// @throws IllegalArgumentException if `name` is not a valid node name
  static void checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("a node's name " + nameMustBe(name));
    }
  }

  private static String nameMustBe(String name) {
    return "must be 1 to 64 letters, digits, '.', '_' and '-', not '" + name + "'";
  }

  private static void checkPartition(PartitionLimits partition) {
    if (partition.refillItems() > partition.windowItems()) {
      throw new SettingException(
          "queue.partition.refillItems",
          "must not exceed window-items (%d), not %d"
              .formatted(partition.windowItems(), partition.refillItems()));
    }
  }

  private static void checkStorages(List<StorageSettings> storages) {
    if (storages.isEmpty() || storages.size() > STORAGES_MAX) {
      throw new SettingException(
          "storages", "must be 1 to %d storages, not %d".formatted(STORAGES_MAX, storages.size()));
    }
    Set<String> names = new HashSet<>();
    for (StorageSettings storage : storages) {
      if (!names.add(storage.name())) {
        throw new SettingException(
            "storages", "two storages have the name '" + storage.name() + "'; names must differ");
      }
    }
    if (storages.stream().filter(storage -> storage.url().isEmbedded()).count() > 1) {
      throw new SettingException(
          "storages", "only one storage can be the embedded database; is a url missing?");
    }
    if (storages.stream().allMatch(storage -> storage.affinity() == 0)) {
      throw new SettingException("storages", "one storage at least must have an affinity above 0");
    }
  }
}
