package io.querator.client.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Payloads that are not records.
final class ObjectTasksTest extends WorkflowFixture {
  private static final ObjectTask<Mail, String> MAIL =
      QUEUE.objectTask("mail", Mail.class, String.class);

  static class Mail {
    private String to = "ada";

    public String getTo() {
      return to;
    }

    public void setTo(String value) {
      to = value;
    }
  }

  static final class UrgentMail extends Mail {
    public int level = 1;
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Letter.class))
  interface Post {}

  record Letter(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Mail mail) implements Post {}

  record Sack(List<Post> posts) {}

  @Test
  void runsABeanAsItWasWhenItWasPrepared() throws Exception {
    Mail mail = new Mail();
    mail.setTo("bob");
    var enqueue = tasks.prepare(MAIL, mail);
    mail.setTo("eve");
    Job<String> sent = enqueue.get().join();

    node.run(tasks.worker().handle(MAIL, item -> item.payload().getTo()).build());

    assertThat(sent.result(Duration.ZERO)).isEqualTo("bob");
  }

  @Test
  void givesABeanToItsFailureHandler() {
    tasks.enqueue(MAIL, new Mail());

    node.run(
        tasks
            .worker()
            .handle(
                MAIL,
                _ -> {
                  throw new Reject("no");
                })
            .onFailureResumable(MAIL, (failed, _) -> effects.add(failed.payload().getTo()))
            .build());

    assertThat(effects).containsExactly("ada");
  }

  @Test
  void refusesASubclassThatWouldLoseItsFields() {
    assertThatThrownBy(() -> tasks.enqueue(MAIL, new UrgentMail()))
        .hasMessageContaining("UrgentMail would become");
    assertThatThrownBy(() -> tasks.outboxRow(MAIL, new UrgentMail()))
        .hasMessageContaining("UrgentMail would become");
  }

  @Test
  void givesBackABeanWithAnUnknownField() {
    ObjectTask<UrgentMail, Void> urgent = QUEUE.objectTask("mail", UrgentMail.class);
    Job<Void> newer = tasks.enqueue(urgent, new UrgentMail());

    node.runFor(DAY, tasks.worker().handle(MAIL, _ -> "sent").build());

    assertThat(newer.status().state()).isNotIn(JobState.COMPLETED, JobState.DEAD);

    node.run(tasks.worker().handleVoid(urgent, item -> effects.add(item.payload().level)).build());
    assertThat(effects).containsExactly(1);
  }

  @Test
  void preparesNoJobThatANodeWouldRefuse() {
    assertThatThrownBy(() -> tasks.prepare(MAIL.using(item -> item.reference("\0")), new Mail()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("reference");
  }

  @Test
  void refusesAClassThatCannotBeAPayload() {
    for (Class<?> type : List.of(String.class, int.class, Map.class, Mail[].class, Overlap.class)) {
      assertThatThrownBy(() -> QUEUE.objectTask("x", type)).hasMessageContaining("named fields");
    }
    assertThatThrownBy(
            () -> tasks.worker().handleVoid(QUEUE.objectTask("x", Item.Action.class), _ -> {}))
        .hasMessageContaining("no payload can be read as");
  }

  @Test
  void refusesAPayloadThatCouldNameAClass() {
    for (Class<?> type : List.of(Letter.class, Post.class, Sack.class)) {
      assertThatThrownBy(() -> tasks.worker().handleVoid(QUEUE.objectTask("x", type), _ -> {}))
          .hasMessageContaining("use Id.NAME");
    }
  }
}
