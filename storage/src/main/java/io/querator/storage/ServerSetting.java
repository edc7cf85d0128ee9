package io.querator.storage;

import java.time.Duration;
import java.util.Locale;

/// A setting that a storage relies on, and that only the database's administrator can change. The
/// value of a setting of tables is the name of a table that has it.
public enum ServerSetting {
  FSYNC("on", "a crash of the machine loses acknowledged items"),
  FULL_PAGE_WRITES("on", "a crash of the machine can corrupt tables"),
  UNLOGGED_TABLE(
      "the table %s is unlogged",
      "a crash or a failover empties it", "run `ALTER TABLE %s SET LOGGED`"),
  INNODB_FLUSH_LOG_AT_TRX_COMMIT("1", "a crash loses acknowledged items"),
  INNODB_REDO_LOG_ENABLED(
      "innodb_redo_log_enabled is %s",
      "a crash loses all data of the server", "run `ALTER INSTANCE ENABLE INNODB REDO_LOG`"),
  INNODB_FLUSH_METHOD("O_DIRECT", "a crash of the machine can lose acknowledged items"),
  INNODB_DOUBLEWRITE("ON", "a crash of the machine can corrupt tables"),
  SYNC_BINLOG("1", "a crash of the machine loses acknowledged items"),
  BINLOG_FORMAT("ROW", "writes fail under READ COMMITTED"),
  MAX_ALLOWED_PACKET("256M", "large writes fail, which need at least 64M"),
  TABLE_ENGINE(
      "the engine of the table %s is not InnoDB",
      "a crash or a failed write can lose acknowledged items",
      // The table's name contains backticks, so they cannot enclose the statement.
      "run \"ALTER TABLE %s ENGINE = InnoDB\"");

  private final String state;
  private final String harm;
  private final String remedy;

  /// A variable in the server's configuration.
  ServerSetting(String safeValue, String harm) {
    this.state = variable() + " is %s";
    this.harm = harm;
    this.remedy = "set %s = %s in the server's configuration".formatted(variable(), safeValue);
  }

  /// In `state` and `remedy`, `%s` stands for the unsafe value.
  ServerSetting(String state, String harm, String remedy) {
    this.state = state;
    this.harm = harm;
    this.remedy = remedy;
  }

  /// Returns the name of this setting in metrics, which for a variable is also the server's name.
  public String variable() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether an unsafe value keeps a node from starting, and a running node from taking items. Some
  /// file systems and providers make the protection against torn pages unnecessary.
  public boolean isRequired() {
    return this != FULL_PAGE_WRITES && this != INNODB_DOUBLEWRITE;
  }

  /// Returns the message with which a start refuses an unsafe `value`.
  public String refusal(String value) {
    return cause(value) + "; " + remedy.replace("%s", value);
  }

  /// Returns the risk of an unsafe `value` under a running node.
  public SetupRisk risk(String value) {
    String advice = remedy.replace("%s", value);
    return new SetupRisk(
        "unsafe_setting",
        "On the database server, "
            + cause(value)
            + "."
            + (isRequired() ? " The storage takes no new items." : ""),
        Character.toUpperCase(advice.charAt(0)) + advice.substring(1) + ".",
        Duration.ZERO,
        this);
  }

  private String cause(String value) {
    return state.replace("%s", value) + ", so " + harm;
  }
}
