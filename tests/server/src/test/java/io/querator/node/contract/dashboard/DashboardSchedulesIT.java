package io.querator.node.contract.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import io.querator.client.message.QueueProduceItem;
import io.querator.client.message.Schedule;
import io.querator.client.message.SchedulesListRequest;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Creating, editing, finding and deleting schedules.
@Tag("long")
class DashboardSchedulesIT extends DashboardWorkflows {
  private static final String SETTINGS = "[aria-labelledby=settings]";

  private List<Schedule> stored(String queue) {
    return client
        .schedules(SchedulesListRequest.newBuilder().setQueueName(queue).build())
        .getItemsList();
  }

  private static Schedule.Builder yearly(String queue, String name) {
    return Schedule.newBuilder().setQueueName(queue).setName(name).setCron("0 0 1 1 *");
  }

  @Test
  void showsTheNextRunsWhileOneTypesAndThenCreatesAndDeletesTheSchedule() throws IOException {
    String queue = calls.queue();
    Schedule other = client.putSchedule(yearly(queue, "other").build());
    tab.open("#/queue/" + queue);

    tab.press("New schedule");
    tab.fill("name", "other");
    tab.fill("cron", "30 24 * * *");
    tab.awaitText("Cron: the hour must be from 0 to 23");
    tab.fill("cron", "30 4 * * *");
    tab.fill("time_zone", "Asia/Tokyo");
    tab.fill("kind", "report");
    tab.fill("utf8", "sales");
    Locator runs = page.locator("dialog .runs li:has-text('04:30:00 GMT+9')");
    runs.nth(4).waitFor();
    assertThat(runs.first().locator("time").getAttribute("datetime")).endsWith("T19:30:00.000Z");
    tab.assertFits("a new schedule");
    tab.yes().click();
    tab.awaitText("The queue already has a schedule with this name");
    assertThat(stored(queue)).containsExactly(other);
    tab.fill("name", "nightly");
    tab.confirm();

    tab.awaitText("The item of each run");
    assertThat(stored(queue).getFirst())
        .returns("nightly", Schedule::getName)
        .returns("30 4 * * *", Schedule::getCron)
        .returns("Asia/Tokyo", Schedule::getTimeZone)
        .returns(
            QueueProduceItem.newBuilder().setKind("report").setUtf8("sales").build(),
            Schedule::getItem);
    tab.press("Delete");
    tab.confirm();
    tab.awaitText("1 schedule");
    assertThat(stored(queue)).containsExactly(other);
    assertThat(tab.takeProblems()).allMatch(problem -> problem.contains("400"));
  }

  @Test
  void editsOnlyWhatWasChangedInTheForm() throws IOException {
    String queue = calls.keeping();
    Schedule.Builder full = yearly(queue, "full").setTimeZone("Europe/Berlin").setOverlap("queue");
    full.setCatchUp("90m").setJitter("1500ms").setNote("first\r\nsecond");
    full.getItemBuilder()
        .setKind("report")
        .setEncoding("application/x-binary")
        .setBytes(ByteString.copyFrom(new byte[] {-1, 0, -2}))
        .setTenant("acme")
        .setPriority(2)
        .setAlias("report")
        .putHeaders("push-header-authorization", "Bearer hush")
        .addAttributesBuilder()
        .setName("price")
        .setType("Number")
        .setText("1.50");
    client.putSchedule(full.build());
    tab.open("#/schedule/" + queue + "/full");
    assertThat(tab.text("main"))
        .contains(
            "Europe/Berlin",
            "unless one is waiting",
            "1 h 30 min",
            "acme",
            "binary, 3 bytes",
            "1.50 (Number)")
        .doesNotContain("hush");
    tab.assertFits("a schedule");

    tab.press("Edit");
    page.locator("#timing").selectOption("every");
    tab.fill("every", "30 d");
    String headers = page.locator("#headers").inputValue();
    tab.fill("headers", headers.replace("push-header-authorization", "renamed"));
    tab.yes().click();
    tab.awaitText("Enter the real value of renamed");
    tab.fill("headers", headers + "\nregion: eu");
    full.getItemBuilder().setReference("deployed meanwhile");
    Schedule.Builder expected = client.putSchedule(full.setPaused(true).build()).toBuilder();
    tab.confirm();

    expected
        .clearCron()
        .setEvery("720h0m0s")
        .setTimeZone("UTC")
        .getItemBuilder()
        .putHeaders("region", "eu");
    assertThat(stored(queue)).containsExactly(expected.build());
    tab.awaitText("every 30 d");
  }

  @Test
  void keepsItsTimesAndItsRunsMoving() {
    String queue = calls.keeping();
    client.putSchedule(
        yearly(queue, "often").clearCron().setEvery("2s").setOverlap("allow").build());

    tab.open("#/schedule/" + queue + "/often");
    Locator next = page.locator(SETTINGS + " time").first();
    String first = next.getAttribute("datetime");
    page.waitForCondition(() -> !Objects.equals(next.getAttribute("datetime"), first));
    page.locator("[aria-labelledby=runs] tbody tr").nth(2).waitFor();

    page.getByLabel("Refresh interval").selectOption("0");
    page.locator(SETTINGS + " dt:text-is('Next runs') + dd time:has-text('3 s ago')")
        .first()
        .waitFor();
  }

  @Test
  void pagesAndSearchesMoreThanFiftySchedules() throws IOException {
    String queue = calls.queue();
    for (int i = 100; i < 160; i++) {
      client.putSchedule(yearly(queue, "report-" + i).setNote(i == 157 ? "for Acme" : "").build());
    }
    tab.open("#/queue/" + queue);

    tab.press("All schedules");
    tab.press("Next page");
    tab.awaitText("report-159");
    assertThat(page.locator("main tbody tr").count()).isEqualTo(10);
    tab.assertFits("schedules");
    page.getByLabel("Find schedules").fill("acme");
    page.keyboard().press("Enter");

    page.locator("main tbody tr:only-child:has-text('report-157')").waitFor();
  }
}
