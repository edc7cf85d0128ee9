package io.querator.storage.sql;

import static io.querator.storage.ServerSetting.FSYNC;
import static io.querator.storage.ServerSetting.UNLOGGED_TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.querator.storage.ServerSetting;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class UnsafeTablesTest {
  private static final Connection UNUSED =
      (Connection)
          Proxy.newProxyInstance(
              UnsafeTablesTest.class.getClassLoader(),
              new Class<?>[] {Connection.class},
              (_, _, _) -> {
                throw new UnsupportedOperationException();
              });

  private final Logger logger = (Logger) LoggerFactory.getLogger(UnsafeTables.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Listing listing = new Listing();
  private final ServerProbe probe =
      new UnsafeTables(UNLOGGED_TABLE, listing)
          .addedTo((_, _) -> new ServerProbe.Reading(Map.of(FSYNC, "off"), null), "default");

  private static final class Listing implements Query {
    private Optional<String> table = Optional.empty();
    private boolean fails;
    private int runs;

    @Override
    public PreparedStatement prepare(Connection connection) {
      throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("unchecked") // The only reader returns a string.
    public <T> Optional<T> optional(Connection connection, RowReader<T> reader)
        throws SQLException {
      runs++;
      if (fails) {
        throw new SQLException("statement timeout", "57014");
      }
      return (Optional<T>) table;
    }
  }

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
  }

  @Test
  void reportsOtherSettingsAndWarnsOnceWhileListingsFail() throws SQLException {
    listing.fails = true;

    for (int i = 0; i < 24; i++) {
      assertThat(unsafeAfter(1)).containsOnlyKeys(FSYNC);
    }

    assertThat(listing.runs).isEqualTo(2);
    assertThat(log.list).filteredOn(event -> event.getLevel().equals(Level.WARN)).hasSize(1);
  }

  @Test
  void reportsATableUntilAListingShowsThatItIsSafe() throws SQLException {
    listing.table = Optional.of("querator.lease");
    assertThat(unsafeAfter(12)).containsOnlyKeys(FSYNC, UNLOGGED_TABLE);

    listing.fails = true;
    assertThat(unsafeAfter(2)).containsOnlyKeys(FSYNC, UNLOGGED_TABLE);

    listing.fails = false;
    listing.table = Optional.empty();
    assertThat(unsafeAfter(12)).containsOnlyKeys(FSYNC);
  }

  private Map<ServerSetting, String> unsafeAfter(int readings) throws SQLException {
    Map<ServerSetting, String> unsafe = Map.of();
    for (int i = 0; i < readings; i++) {
      unsafe = probe.read(UNUSED, true).unsafe();
    }
    return unsafe;
  }
}
