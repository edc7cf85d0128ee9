package io.querator.storage.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerCheckTest {
  private static Map<String, String> server(String... changes) {
    Map<String, String> variables = new HashMap<>();
    variables.put("version", "8.0.31");
    variables.put("innodb_flush_log_at_trx_commit", "1");
    variables.put("log_bin", "ON");
    variables.put("binlog_format", "ROW");
    variables.put("sync_binlog", "1");
    variables.put("max_allowed_packet", "67108864");
    for (int i = 0; i < changes.length; i += 2) {
      variables.put(changes[i], changes[i + 1]);
    }
    return variables;
  }

  private static void assertFine(String... changes) {
    assertThat(ServerCheck.problem(server(changes))).isEmpty();
  }

  private static void assertRefused(String because, String... changes) {
    assertThat(ServerCheck.problem(server(changes)))
        .hasValueSatisfying(problem -> assertThat(problem).contains(because));
  }

  @Test
  void takesSoundServers() {
    assertFine();
    assertFine("version", "8.4.3", "binlog_format", "MIXED");
    assertFine("version", "10.11.19-MariaDB-log");
    assertFine("version", "11.4.5-MariaDB", "wsrep_on", "OFF");
    assertFine("log_bin", "OFF", "sync_binlog", "0", "binlog_format", "STATEMENT");
    assertFine("group_replication_group_name", "g", "group_replication_single_primary_mode", "ON");
  }

  @Test
  void takesTheDurableModesOfMariadb() {
    assertFine("innodb_flush_log_at_trx_commit", "3");
    assertFine("binlog_storage_engine", "innodb", "sync_binlog", "0");
    assertRefused("sync_binlog is 0", "binlog_storage_engine", "", "sync_binlog", "0");
    assertRefused(
        "innodb_flush_log_at_trx_commit is 2",
        "binlog_storage_engine",
        "innodb",
        "innodb_flush_log_at_trx_commit",
        "2");
  }

  @Test
  void refusesUnsafeTopologiesByName() {
    assertRefused("Galera", "wsrep_on", "ON");
    assertRefused(
        "group_replication_switch_to_single_primary_mode",
        "group_replication_group_name",
        "g",
        "group_replication_single_primary_mode",
        "OFF");
    assertRefused("TiDB", "version", "8.0.11-TiDB-v7.5.0");
    assertRefused("Vitess", "version", "8.0.30-Vitess");
  }

  @Test
  void saysWhatToChange() {
    assertRefused("this is 5.7.44", "version", "5.7.44-log");
    assertRefused("this is 8.0.16", "version", "8.0.16");
    assertRefused("this is 10.6.9", "version", "10.6.9-MariaDB");
    assertRefused("set binlog_format = ROW", "binlog_format", "STATEMENT");
    assertRefused("set sync_binlog = 1", "sync_binlog", "0");
    assertRefused("set innodb_flush_log_at_trx_commit = 1", "innodb_flush_log_at_trx_commit", "2");
    assertRefused("ENABLE INNODB REDO_LOG", "innodb_redo_log_enabled", "OFF");
    assertRefused("set innodb_flush_method = O_DIRECT", "innodb_flush_method", "nosync");
    assertRefused("set innodb_flush_method = O_DIRECT", "innodb_flush_method", "littlesync");
    assertRefused("set max_allowed_packet = 256M", "max_allowed_packet", "16777216");
  }

  @ParameterizedTest
  @CsvSource({
    "0, false",
    "OFF, false",
    "1, true",
    "ON, true",
    "NO_LOCK, true",
    "NO_LOCK_NO_ADMIN, true",
  })
  void understandsWhatServersSayAboutBeingReadOnly(String value, boolean readOnly) {
    assertThat(ServerCheck.isReadOnly(value)).isEqualTo(readOnly);
  }

  @Test
  void looksWhetherTheSessionIsAsItMustBe() {
    Map<String, String> session = new HashMap<>();
    session.put("sql_mode", "STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION");
    session.put("tx_isolation", "READ-COMMITTED");
    assertThat(ServerCheck.sessionProblem(session)).isEmpty();

    session.put("transaction_isolation", "REPEATABLE-READ");
    assertThat(ServerCheck.sessionProblem(session)).isPresent();

    session.put("transaction_isolation", "READ-COMMITTED");
    session.put("sql_mode", "");
    assertThat(ServerCheck.sessionProblem(session)).isPresent();
  }

  @Test
  void findsServersThatDoNotSuitAnOutbox() {
    assertThat(ServerCheck.outboxTopologyProblem(server())).isEmpty();
    assertThat(ServerCheck.outboxTopologyProblem(server("wsrep_on", "ON"))).isPresent();
    assertThat(ServerCheck.outboxTopologyProblem(server("group_replication_group_name", "g")))
        .isPresent();
    assertThat(ServerCheck.outboxVersionProblem("8.0.11")).isEmpty();
    assertThat(ServerCheck.outboxVersionProblem("10.6.4-MariaDB")).isEmpty();
    assertThat(ServerCheck.outboxVersionProblem("5.7.44-log")).isPresent();
    assertThat(ServerCheck.outboxVersionProblem("10.5.27-MariaDB")).isPresent();
  }
}
