package io.querator.storage.encoding;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.FailureHandler;
import io.querator.storage.catalog.FlowLimit;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.PauseHistory.Span;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.Redrive;
import io.querator.storage.catalog.Redrive.Kept;
import io.querator.storage.catalog.Redrive.Progress;
import io.querator.storage.catalog.Redrive.Selection;
import io.querator.storage.catalog.TenantRule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pins the stored form of a queue's settings, which released versions read and write too.
class LaterSettingsTest {
  private static final String ALL_FIELDS =
      """
      {"retry_delay_micros":1000000,"retry_delay_max_micros":60000000,"retry_factor":1.5,
       "count_retries":true,"lease_paused":true,"produce_paused":true,"pause_note":"repair",
       "patience_micros":2000000,"max_leased":3,"rate":4.5,"burst":5,"paused":true,"group_batch":6,
       "tenants":[{"name":"acme","weight":2.5,"max_leased":7,"rate":8.5,"burst":9,"paused":true},{}],
       "queue_pauses":[[0,20],[30,9223372036854775807]],"tenant_pauses":{"":[[1,2]],"acme":[]},
       "resumed_in_version":21,"strict_order":true,
       "drop_dead":true,"automatic_dead_queue":true,"expiry_chosen":true,
       "keep_micros":18,"failure_handlers":[{"kind":"order","handler":"undo","undoes":true}],
       "push":{"url":"https://a.test/","prefixes":["https://"],"secrets":["whsec_a"],
         "headers":{"X-Key":"k"},"timeout_micros":3000000,"in_flight":4,"format":"plain"},
       "redrive":{"id":"r1","to":"orders","max":10,"rate":11,"started_at_micros":12,"kind":"mail",
         "reference":"ref","error":"","came_before_micros":13,"partition":14,"moved":5000000000,
         "leased":15,"homeless":16,"awaiting_handler":19,"undone":20,"ended_at_micros":17,"stopped":true}}
      """;

  @Test
  void readsEveryField() {
    LaterSettings settings = decode(ALL_FIELDS);

    assertThat(settings.retries())
        .isEqualTo(new RetryRule(Duration.ofSeconds(1), Duration.ofMinutes(1), 1.5, true));
    assertThat(settings.pause()).isEqualTo(new Pause(true, true, "repair"));
    assertThat(settings.options().strictOrder()).isTrue();
    assertThat(settings.deadLetters()).isEqualTo(new DeadLetterRule(true, true, true));
    assertThat(settings.keeping().failureHandlers())
        .containsExactly(new FailureHandler("order", "undo", true));
    assertThat(settings.push())
        .isEqualTo(
            new PushTarget(
                "https://a.test/",
                List.of("https://"),
                List.of("whsec_a"),
                Map.of("X-Key", "k"),
                Duration.ofSeconds(3),
                4,
                "plain"));
    TenantRule acme = new TenantRule("acme", 2.5, new FlowLimit(7, 8.5, 9, true));
    assertThat(settings.flow())
        .isEqualTo(
            new Flow(
                Duration.ofSeconds(2),
                new FlowLimit(3, 4.5, 5, true),
                6,
                List.of(acme, TenantRule.NONE)));
    assertThat(settings.pauses())
        .isEqualTo(
            new PauseHistory(
                List.of(new Span(0, 20), new Span(30, PauseHistory.OPEN)),
                Map.of("", List.of(new Span(1, 2)), "acme", List.of()),
                21));
    assertThat(settings.redrive())
        .isEqualTo(
            new Redrive(
                "r1",
                "orders",
                new Selection("mail", "ref", "", Micros.instant(13)),
                10,
                11,
                Micros.instant(12),
                new Progress(
                    14, 5_000_000_000L, new Kept(15, 16, 0, 0, 19, 20), Micros.instant(17), true)));
  }

  @Test
  void writesEveryFieldUnderItsStoredName() throws IOException {
    ObjectMapper json = new ObjectMapper();

    assertThat(json.readTree(decode(ALL_FIELDS).encode())).isEqualTo(json.readTree(ALL_FIELDS));
  }

  @Test
  void readsTheZerosAndNullsThatReleasedVersionsWrite() {
    LaterSettings settings =
        decode(
            """
            {"tenants":[{"name":""}],
             "redrive":{"id":"r1","to":"","max":0,"rate":0,"started_at_micros":12,"kind":null,
               "reference":null,"error":null,"came_before_micros":0,"partition":0,"moved":0,
               "leased":0,"homeless":0}}
            """);

    Selection all = new Selection(null, null, null, Micros.instant(0));
    assertThat(settings.redrive())
        .isEqualTo(new Redrive("r1", "", all, 0, 0, Micros.instant(12), Progress.NONE));
    assertThat(settings.flow().tenants()).containsExactly(TenantRule.NONE);
    assertThat(LaterSettings.decode(settings.encode())).isEqualTo(settings);
  }

  @Test
  void hidesARedriveWithNewerFiltersFromOlderVersions() throws IOException {
    String stored =
        """
        {"filtered_redrive":{"id":"r1","started_at_micros":12,"came_before_micros":13,
          "error_contains":"Key","cause":"","ids":["a"]}}
        """;
    Selection selection =
        new Selection(null, null, null, "Key", "", Set.of("a"), Micros.instant(13), null, null);
    Redrive redrive = new Redrive("r1", "", selection, 0, 0, Micros.instant(12), Progress.NONE);
    QueueDefinition queue =
        new QueueDefinition(
            "", "", Duration.ofMinutes(1), Duration.ofHours(1), 0, 1, RetryRule.NONE, Pause.NONE);

    byte[] written = LaterSettings.of(queue.withRedrive(redrive)).encode();

    ObjectMapper json = new ObjectMapper();
    assertThat(json.readTree(written)).isEqualTo(json.readTree(stored));
    assertThat(decode(stored).redrive()).isEqualTo(redrive);
  }

  @Test
  void hidesARedriveThatRestartsJobsFromOlderVersions() throws IOException {
    String stored =
        """
        {"job_redrive":{"id":"r1","started_at_micros":12,"came_before_micros":13,
         "parent":"a","resume":false,"expired":1,"displaced":2}}
        """;
    QueueDefinition queue =
        new QueueDefinition(
            "", "", Duration.ofMinutes(1), Duration.ofHours(1), 0, 1, RetryRule.NONE, Pause.NONE);

    byte[] written =
        LaterSettings.of(queue.withRedrive(requireNonNull(decode(stored).redrive()))).encode();

    ObjectMapper json = new ObjectMapper();
    assertThat(json.readTree(written)).isEqualTo(json.readTree(stored));
  }

  @Test
  void storesNothingForDefaults() {
    LaterSettings defaults = LaterSettings.decode(null);

    assertThat(defaults.retries()).isEqualTo(RetryRule.NONE);
    assertThat(defaults.pause()).isEqualTo(Pause.NONE);
    assertThat(defaults.flow()).isEqualTo(Flow.NONE);
    assertThat(defaults.pauses()).isEqualTo(PauseHistory.NONE);
    assertThat(defaults.redrive()).isNull();
    assertThat(defaults.encode()).isNull();
  }

  @Test
  void ignoresFieldsOfNewerVersions() {
    String unknown = "\"future\":{\"rate\":[1,{\"kind\":2}]},";
    String newer =
        ALL_FIELDS
            .replace("\"count_retries\"", unknown + "\"count_retries\"")
            .replace("\"weight\"", unknown + "\"weight\"")
            .replace("\"moved\"", unknown + "\"moved\"");

    assertThat(decode(newer)).isEqualTo(decode(ALL_FIELDS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "[]", "{\"retry_delay_micros\":\"soon\"}", "{\"redrive\":{}}"})
  void reportsDamagedSettingsAsCorrupt(String json) {
    assertThatThrownBy(() -> decode(json)).isInstanceOf(StorageException.Corrupt.class);
  }

  private static LaterSettings decode(String json) {
    return LaterSettings.decode(json.getBytes(UTF_8));
  }
}
