package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueuesDeleteRequest;
import io.querator.node.api.TestNode.Answer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A queue that is in use is deleted only with `force`.
class QueueDeletionTest {
  @AutoClose private final TestNode node = new TestNode();

  @Test
  void refusesAQueueWithItemsInBothEncodings() {
    String queue = node.queue("");
    node.produce(queue, "a");
    QueuesDeleteRequest request = QueuesDeleteRequest.newBuilder().setQueueName(queue).build();

    assertThat(
            node.postProtobuf("/v1/queues.delete", request, "Accept", "application/protobuf")
                .status())
        .isEqualTo(400);
    assertNeedsForce(queue, "is not empty");
  }

  @Test
  void refusesAQueueWithASchedule() {
    String queue = node.queue("");
    ok("schedules.put", queue, ",'name':'yearly','cron':'0 0 1 1 *','item':{'utf8':'a'}");

    assertNeedsForce(queue, "is not empty");
  }

  @Test
  void deletesAQueueWhoseScheduleIsGone() {
    String queue = node.queue("");
    ok("schedules.put", queue, ",'name':'yearly','cron':'0 0 1 1 *','item':{'utf8':'a'}");
    ok("schedules.delete", queue, ",'name':'yearly'");

    ok("queues.delete", queue, "");
  }

  @Test
  void refusesATopicWithEventsThatASubscriptionHasNotCopied() {
    String topic = node.queue("'topic':true");
    String subscriber = node.queue("");
    ok("queue.pause", subscriber, ",'produce':true");
    ok("subscriptions.put", topic, ",'to':'" + subscriber + "'");
    node.produce(topic, "a");

    assertNeedsForce(topic, "is not empty");
  }

  @Test
  void refusesADeadLetterQueue() {
    ok("queues.put", "orders", "");

    assertNeedsForce("orders-dead", "is the dead queue of 'orders'");
  }

  private void assertNeedsForce(String queue, String reason) {
    assertThat(post("queues.delete", queue, "").message()).contains(reason);
    assertThat(post("queues.delete", queue, ",'force':false").message()).contains(reason);
    ok("queues.delete", queue, ",'force':true");
    assertThat(post("queues.info", queue, "").message()).contains("does not exist");
  }

  private void ok(String call, String queue, String fields) {
    Answer answer = post(call, queue, fields);
    assertThat(answer.status()).as("%s: %s", call, answer.body()).isEqualTo(200);
  }

  private Answer post(String call, String queue, String fields) {
    return node.post("/v1/" + call, "{'queue_name':'" + queue + "'" + fields + "}");
  }
}
