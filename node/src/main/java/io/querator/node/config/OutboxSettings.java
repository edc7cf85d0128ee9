package io.querator.node.config;

import static java.util.Objects.requireNonNull;

import io.querator.storage.catalog.NamePattern;
import io.querator.storage.outbox.OutboxName;
import io.querator.storage.setting.Range;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An application's table whose rows the cluster moves into queues. `querator.example.yaml`
/// describes each setting.
///
/// @param url null if there is no outbox, which is the default
public record OutboxSettings(
    String name,
    @Nullable DatabaseUrl url,
    @Nullable String user,
    @Nullable Secret password,
    @Nullable Path passwordFile,
    String table,
    String namespace,
    String queues,
    @Range(min = "5ms", max = "1m") Duration interval) {
  private static final int OUTBOXES_MAX = 16;

  static final OutboxSettings DEFAULT =
      new OutboxSettings(
          "default",
          null,
          null,
          null,
          null,
          OutboxName.DEFAULT,
          "_system",
          "*",
          Duration.ofMillis(50));

  public OutboxSettings {
    if (url != null && url.isMemory()) {
      throw new SettingException("url", "an outbox cannot be in 'memory'; give a database's URL");
    }
    if (url != null) {
      StorageSettings.DEFAULT.at(name, url, user, password, passwordFile);
    }
    try {
      OutboxName.parse(table);
    } catch (IllegalArgumentException e) {
      throw new SettingException("table", String.valueOf(e.getMessage()));
    }
    patterns("namespace", namespace);
    patterns("queues", queues);
  }

  /// The outbox's database, in the form of a storage's settings. The `url` must be set.
  public StorageSettings database() {
    return StorageSettings.DEFAULT.at(name, requireNonNull(url), user, password, passwordFile);
  }

  /// Splits the value of `namespace` or `queues`.
  public static List<NamePattern> patterns(String setting, String text) {
    List<String> names = Stream.of(text.split(",", -1)).map(String::strip).toList();
    if (names.contains("")) {
      throw new SettingException(
          setting,
          "must be names with commas between them, such as 'mail,shop-*', not '" + text + "'");
    }
    return names.stream().map(NamePattern::new).toList();
  }

  static void checkAll(List<OutboxSettings> outboxes, List<StorageSettings> storages) {
    if (outboxes.size() > OUTBOXES_MAX) {
      throw new SettingException("outboxes", "must be at most 16, not " + outboxes.size());
    }
    Set<String> names = new HashSet<>();
    Set<List<Object>> tables = new HashSet<>();
    for (OutboxSettings outbox :
        outboxes.equals(List.of(DEFAULT)) ? List.<OutboxSettings>of() : outboxes) {
      DatabaseUrl url = outbox.url();
      if (url == null) {
        throw new SettingException("outboxes", "the outbox '" + outbox.name() + "' has no url");
      }
      if (!names.add(outbox.name()) || !tables.add(List.of(url, outbox.table()))) {
        throw new SettingException(
            "outboxes", "'" + outbox.name() + "' has the same name or table as another outbox");
      }
      if (url.isEmbedded() && storages.stream().noneMatch(one -> one.url().isEmbedded())) {
        throw new SettingException(
            "outboxes", "'embedded' needs the embedded storage; give your database's URL instead");
      }
    }
  }
}
