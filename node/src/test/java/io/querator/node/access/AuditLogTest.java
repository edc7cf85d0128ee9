package io.querator.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.access.AccessRefusal;
import io.querator.api.AccessObserver.Event;
import io.querator.api.CallAccess;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.client.Call;
import io.querator.client.Permission;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.node.log.HeardLog;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditLogTest {
  private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.1.2.3");

  private final HeardLog log = new HeardLog("audit");
  private final AtomicReference<Instant> clock = new AtomicReference<>(Instant.EPOCH);
  private final List<String> counted = new ArrayList<>();
  private final AuditLog audit =
      new AuditLog((reason, enforced) -> counted.add(reason), false, () -> clock.get());

  @AfterEach
  void close() {
    log.close();
  }

  private static Event event(Call<?, ?> call, @Nullable ReplyException refusal) {
    CallAccess access = CallAccess.of(Caller.ANYONE, Permission.QUEUE_UPDATE);
    access.about("shop", "orders");
    return new Event(call.path(), Caller.ANYONE, access, ADDRESS, "", refusal);
  }

  /// The work of programs goes without, and whoever only looks.
  @Test
  void hasALineForEachCallThatChangesSomething() {
    List<String> quiet = new ArrayList<>();
    for (Call<?, ?> call : Call.all()) {
      int before = log.lines().size();
      audit.answered(event(call, null));
      if (log.lines().size() == before) {
        quiet.add(call.path().replaceFirst("/v1/", ""));
      }
    }

    assertThat(quiet)
        .containsExactlyInAnyOrder(
            "queue.produce",
            "queue.lease",
            "queue.complete",
            "queue.retry",
            "queue.extend",
            "queue.release",
            "queue.next",
            "queue.split",
            "queue.checkpoint",
            "queue.checkpoint.batch",
            "queue.checkpoints",
            "queue.parts",
            "queue.wait",
            "queues.plan",
            "subscriptions.list",
            "queue.stats",
            "queue.explain",
            "queue.failures",
            "queues.info",
            "queues.list",
            "queues.overview",
            "partitions.list",
            "storage/backends.list",
            "redrives.list",
            "schedules.list",
            "dead.overview",
            "outboxes.list",
            "storage/items.list",
            "storage/items.find",
            "storage/items.search",
            "storage/scheduled.list",
            "namespaces.list",
            "users.list",
            "apikeys.list",
            "roles.list",
            "rolebindings.list",
            "access.overview",
            "access.me");
    assertThat(log.lines())
        .contains(
            "INFO done call=/v1/queues.delete caller=anyone from=10.1.2.3 namespace=shop name=orders"
                + " code=200");
  }

  @Test
  void hasTenLinesASecondOfRefusalsAndSaysHowManyItLeavesOut() {
    for (int i = 0; i < 25; i++) {
      audit.answered(
          event(
              Call.QUEUE_PRODUCE,
              new ReplyException(ReplyCode.FORBIDDEN, RefusalCode.NO_PERMISSION, "access denied")));
    }
    assertThat(log.lines()).hasSize(10);
    assertThat(log.lines()).allMatch(line -> line.endsWith("code=403 reason=access denied"));

    clock.updateAndGet(now -> now.plusSeconds(1));
    audit.answered(
        event(
            Call.QUEUE_PRODUCE,
            new ReplyException(
                ReplyCode.UNAUTHORIZED, RefusalCode.EXPIRED_KEY, "api key has expired")));

    assertThat(log.lines()).hasSize(11);
    assertThat(log.lines().getLast()).endsWith("code=401 reason=api key has expired left_out=15");
    assertThat(counted).hasSize(26).contains("permission", "expired");
  }

  @ParameterizedTest
  @CsvSource({
    "FORBIDDEN, FOREIGN_HOST, host",
    "FORBIDDEN, PUBLIC_ADDRESS, host",
    "FORBIDDEN, FOREIGN_SITE, site",
    "FORBIDDEN, NO_PERMISSION, permission",
    "UNAUTHORIZED, NO_CERTIFICATE, certificate",
    "UNAUTHORIZED, MALFORMED_KEY, format",
    "UNAUTHORIZED, UNKNOWN_KEY, key",
    "UNAUTHORIZED, EXPIRED_KEY, expired",
  })
  void countsRefusalsByTheirReasons(ReplyCode code, RefusalCode why, String reason) {
    audit.answered(event(Call.QUEUE_PRODUCE, new ReplyException(code, why, "any text")));

    assertThat(counted).containsExactly(reason);
  }

  /// What an open node lets in, though it would not with keys.
  @Test
  void countsWhoShowsABadKeyWhereNoneIsNeeded() {
    CallAccess access = CallAccess.of(Caller.ANYONE, Permission.QUEUE_UPDATE);
    Caller expired = Caller.ANYONE.refusedWithKeys(RefusalCode.EXPIRED_KEY);

    audit.answered(new Event(Call.QUEUE_PRODUCE.path(), expired, access, ADDRESS, "", null));

    assertThat(counted).containsExactly("expired");
  }

  @Test
  void writesNeitherKeysNorEndlessTexts() {
    CallAccess access = CallAccess.of(Caller.ANYONE, Permission.APIKEY_DELETE);
    access.about("n".repeat(100_000), "qtr-live-" + "A".repeat(43));

    audit.answered(
        new Event(
            Call.APIKEYS_DELETE.path(),
            Caller.ANYONE,
            access,
            ADDRESS,
            "",
            new ReplyException(AccessRefusal.unknownKey())));

    assertThat(log.lines().getFirst())
        .contains("name=qtr-live-AAAAAAAA... ")
        .hasSizeLessThan(1_000);
  }
}
