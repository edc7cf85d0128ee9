package io.querator.node.contract.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.node.contract.Browser;
import io.querator.node.contract.DashboardTab;
import io.querator.node.contract.TestServer;
import io.querator.storage.TestPostgres;
import io.querator.storage.outbox.OutboxDdl;
import io.querator.storage.outbox.OutboxName;
import java.sql.Connection;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the dashboard shows about an outbox that is in trouble.
@Tag("long")
class DashboardOutboxIT {
  @Test
  void showsAMissingTableAndThenHeldAndRefusedRows() throws Exception {
    TestPostgres.Database shop = TestPostgres.database();
    try (Browser browser = Browser.start();
        TestServer server =
            TestServer.start(
                "--outbox=" + shop.jdbcUrl(),
                "--outboxes-0-user=" + shop.user(),
                "--outboxes-0-password=" + shop.password());
        Connection connection = shop.connect();
        Statement statement = connection.createStatement()) {
      DashboardTab tab = new DashboardTab(browser.newPage());
      server.api().json("/v1/queues.put", "{\"queue_name\": \"receipts\"}");
      tab.load(server.uri());
      tab.awaitText("The outbox default cannot be read");
      tab.open("#/cluster");
      tab.awaitText("table 'querator_outbox' is missing");

      statement.execute(OutboxDdl.POSTGRES.text(OutboxName.parse(OutboxName.DEFAULT)));
      statement.execute(
          """
          INSERT INTO querator_outbox (queue, options, created_at) VALUES
            ('receipts', '{"priority": 9}', now()),
            ('receipts', '{"delay": "soon"}', now()),
            ('<b>invoices', NULL, now() - interval '1 hour')
          """);

      tab.awaitText("priority is invalid");
      tab.awaitText("delay is invalid");
      tab.awaitText("<b>invoices");
      tab.awaitText("The queue does not exist.");
      tab.awaitText("The outbox default has refused rows");
      tab.awaitText("Rows have waited for over a minute in the outbox default");
      assertThat(tab.barriers()).isEmpty();
      tab.open("#/queue/receipts");
      tab.awaitText("priority is invalid");
      assertThat(tab.takeProblems()).isEmpty();
    }
  }
}
