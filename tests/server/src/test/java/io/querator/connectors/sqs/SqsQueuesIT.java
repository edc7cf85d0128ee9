package io.querator.connectors.sqs;

import static io.querator.connectors.sqs.SqsWire.map;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Call;
import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueuesDeleteRequest;
import io.querator.connectors.sqs.SqsWire.Failure;
import io.querator.connectors.sqs.SqsWire.Format;
import io.querator.node.contract.Answer;
import io.querator.node.contract.SharedServer;
import io.querator.node.contract.TestServer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Creating, listing, changing and deleting queues through SQS.
@ExtendWith(SharedServer.class)
class SqsQueuesIT extends BothProtocols {
  SqsQueuesIT(Format format, TestServer server) {
    super(format, server);
  }

  private static Failure invalidValue(String attribute) {
    return new Failure(
        400, "InvalidAttributeValue", "Invalid value for the parameter " + attribute + ".");
  }

  private static Failure unknownAttribute(String attribute) {
    return new Failure(400, "InvalidAttributeName", "Unknown Attribute " + attribute + ".");
  }

  private String url(String name) {
    return server.uri() + "/000000000000/" + name;
  }

  @Test
  void createsAQueueWithTheDefaultsOfSqs() {
    long before = Instant.now().getEpochSecond();
    SqsTestQueue queue = SqsTestQueue.create(sqs, prefix);

    Map<String, String> attributes = queue.attributes("All");
    String created = String.valueOf(attributes.remove("CreatedTimestamp"));
    assertThat(Long.parseLong(created)).isBetween(before - 60, Instant.now().getEpochSecond() + 60);
    assertThat(attributes)
        .isEqualTo(
            map(
                "QueueArn", queue.arn(),
                "LastModifiedTimestamp", created,
                "ApproximateNumberOfMessages", "0",
                "ApproximateNumberOfMessagesNotVisible", "0",
                "ApproximateNumberOfMessagesDelayed", "0",
                "VisibilityTimeout", "30",
                "MessageRetentionPeriod", "345600",
                "DelaySeconds", "0",
                "ReceiveMessageWaitTimeSeconds", "0",
                "MaximumMessageSize", "1048576",
                "SqsManagedSseEnabled", "false"));
    assertThat(queue.ok("GetQueueAttributes")).isEmpty();
    assertThat(queue.attributes("FifoQueue", "Policy", "DelaySeconds"))
        .containsOnlyKeys("DelaySeconds");
    QueueInfo info = info(queue);
    assertThat(info.getLeaseTimeout()).isEqualTo("30s");
    assertThat(info.getExpireTimeout()).isEqualTo("96h0m0s");
    assertThat(info.getRequestedPartitions()).isOne();
    assertThat(info.getCountRetries()).isTrue();
    assertThat(info.getDropExpired()).isTrue();
    assertThat(info.getMaxAttempts()).isZero();
  }

  @Test
  void acceptsOnlyTheNamesOfSqs() {
    String longest = prefix + "A_-9".repeat(20).substring(prefix.length());
    SqsTestQueue.create(sqs, longest);
    SqsTestQueue.create(sqs, longest.substring(0, 75) + ".fifo");
    Map<String, Object> fifo = map("FifoQueue", "true");

    for (String name : List.of(longest + "a", prefix + "a.b", prefix + "ä", prefix + ".fifo")) {
      assertThat(sqs.refused("CreateQueue", "QueueName", name).code()).isEqualTo(INVALID);
      assertThat(sqs.refused("GetQueueUrl", "QueueName", name)).isEqualTo(noSuchQueue());
    }
    for (String name : List.of(prefix, ".fifo", longest.substring(0, 76) + ".fifo")) {
      assertThat(sqs.refused("CreateQueue", "QueueName", name, "Attributes", fifo).code())
          .isEqualTo(INVALID);
    }
    assertThat(sqs.refused("CreateQueue")).isEqualTo(Failure.missing("QueueName"));
    assertThat(sqs.refused("GetQueueUrl", "QueueName", "")).isEqualTo(Failure.missing("QueueName"));
  }

  @Test
  void returnsAnExistingQueueIfTheGivenAttributesAreItsOwn() {
    SqsTestQueue dead = queue();
    SqsTestQueue queue =
        queue("DelaySeconds", "5", "RedrivePolicy", dead.asTarget(3), "Policy", "{\"a\":1}");
    String samePolicy =
        "{\"maxReceiveCount\": \"3\", \"deadLetterTargetArn\": \"arn:aws:sqs:eu-west-1:1:%s\"}"
            .formatted(dead.name());

    for (Map<String, Object> same :
        List.of(
            map(),
            map("DelaySeconds", "05", "MaximumMessageSize", "1048576"),
            map("RedrivePolicy", samePolicy, "Policy", "{ \"a\": 1 }"))) {
      JsonNode result = sqs.ok("CreateQueue", "QueueName", queue.name(), "Attributes", same);
      assertThat(result.path("QueueUrl").asText()).isEqualTo(url(queue.name()));
    }
    map("DelaySeconds", "6", "RedrivePolicy", dead.asTarget(4), "Policy", "")
        .forEach((name, value) ->
            assertThat(
                    sqs.refused(
                        "CreateQueue", "QueueName", queue.name(), "Attributes", map(name, value)))
                .isEqualTo(
                    new Failure(
                        400,
                        "QueueAlreadyExists",
                        "A queue already exists with the same name and a different value for"
                            + " attribute "
                            + name)));
  }

  @Test
  void checksTheRangeOfEachNumericAttribute() {
    SqsTestQueue queue = queue();
    Map<String, List<Integer>> ranges =
        Map.of(
            "VisibilityTimeout", List.of(0, 43_200),
            "MessageRetentionPeriod", List.of(60, 1_209_600),
            "DelaySeconds", List.of(0, 900),
            "ReceiveMessageWaitTimeSeconds", List.of(0, 20),
            "MaximumMessageSize", List.of(1_024, 1_048_576),
            "KmsDataKeyReusePeriodSeconds", List.of(60, 86_400));

    ranges.forEach((name, range) -> {
      for (int limit : range) {
        queue.set(name, Integer.toString(limit));
        assertThat(queue.attribute(name)).isEqualTo(Integer.toString(limit));
      }
      for (Object bad : List.of(range.getFirst() - 1, range.getLast() + 1, "", "1.5", "x")) {
        assertThat(queue.refusedSet(name, bad.toString())).isEqualTo(invalidValue(name));
      }
    });

    ranges.forEach(
        (name, range) -> assertThat(queue.attribute(name)).isEqualTo(range.getLast().toString()));
  }

  @Test
  void refusesUnknownAndReadOnlyAttributesAndChangesNothing() {
    SqsTestQueue queue = queue();

    for (String name : List.of("Colour", "delaySeconds", "QueueArn", "All", "FifoQueue")) {
      assertThat(queue.refusedSet("DelaySeconds", "9", name, "true"))
          .isEqualTo(unknownAttribute(name));
    }
    assertThat(queue.refusedSet("ContentBasedDeduplication", "false"))
        .isEqualTo(unknownAttribute("ContentBasedDeduplication"));
    for (String name : List.of("DeduplicationScope", "FifoThroughputLimit")) {
      assertThat(queue.refusedSet(name, "queue"))
          .isEqualTo(
              new Failure(
                  400,
                  "InvalidAttributeName",
                  "You can specify the " + name + " only when FifoQueue is set to true."));
    }
    assertThat(queue.refused("GetQueueAttributes", "AttributeNames", List.of("All", "Colour")))
        .isEqualTo(unknownAttribute("Colour"));
    assertThat(queue.refusedSet()).isEqualTo(Failure.missing("Attributes"));
    assertThat(sqs.refused("CreateQueue", "QueueName", prefix, "Attributes", map("Colour", "red")))
        .isEqualTo(unknownAttribute("Colour"));

    assertThat(queue.attribute("DelaySeconds")).isEqualTo("0");
    assertThat(sqs.refused("GetQueueUrl", "QueueName", prefix)).isEqualTo(noSuchQueue());
  }

  @Test
  void hasTheAttributesOfFifoQueues() {
    SqsTestQueue queue = fifo();
    String[] names = {
      "FifoQueue", "ContentBasedDeduplication", "DeduplicationScope", "FifoThroughputLimit"
    };
    assertThat(queue.attributes(names).values())
        .containsExactly("false", "queue", "true", "perQueue");
    assertThat(info(queue).getFlow().getGroupBatch()).isEqualTo(10);

    queue.set(
        names[0],
        "True",
        names[1],
        "TRUE",
        names[2],
        "messageGroup",
        names[3],
        "perMessageGroupId");

    assertThat(queue.attributes(names).values())
        .containsExactly("true", "messageGroup", "true", "perMessageGroupId");
    for (String name : names) {
      assertThat(queue.refusedSet(name, "yes")).isEqualTo(invalidValue(name));
    }
    assertThat(queue.refusedSet("FifoQueue", "false").message())
        .isEqualTo(
            "Invalid value for the parameter FifoQueue. Reason: Modifying queue type is not supported.");
  }

  @Test
  void keepsAndRemovesTheAttributesThatHaveNoEffect() {
    String largest = "{\"a\":\"" + "x".repeat(20 * 1024 - 8) + "\"}";
    Map<String, Object> kept =
        map(
            "Policy", largest,
            "RedriveAllowPolicy", "{ \"redrivePermission\": \"allowAll\" }",
            "KmsDataKeyReusePeriodSeconds", "600");
    String[] names = kept.keySet().toArray(String[]::new);
    SqsTestQueue queue = queue();

    queue.ok("SetQueueAttributes", "Attributes", kept);

    assertThat(queue.attributes(names)).isEqualTo(kept);
    for (String bad : List.of(largest + " ", "{", "[]", "{} {}")) {
      assertThat(queue.refusedSet("Policy", bad)).isEqualTo(invalidValue("Policy"));
    }
    queue.set(names[0], "", names[1], "", names[2], "300");
    assertThat(queue.attributes(names)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "KmsMasterKeyId|alias/aws/sqs|does not encrypt",
        "SqsManagedSseEnabled|true|does not encrypt",
        "Policy|{\"Statement\":[{\"Effect\":\"Allow\"},{\"Effect\":\"Deny\"}]}|API keys",
        "Policy|{\"Statement\":{\"Effect\":\"Deny\"}}|API keys",
        "RedriveAllowPolicy|{\"redrivePermission\":\"denyAll\"}|API keys"
      })
  void refusesAProtectionThatWouldHaveNoEffect(String name, String value, String reason) {
    SqsTestQueue queue = queue();

    assertThat(queue.refusedSet(name, value).toString()).contains(name, reason);
    for (String queueName : List.of(queue.name(), queue.name() + "-new")) {
      assertThat(
              sqs.refused("CreateQueue", "QueueName", queueName, "Attributes", map(name, value))
                  .toString())
          .contains(name, reason);
    }
  }

  @Test
  void keepsAVisibilityTimeoutThatTheLeaseTimeoutCannotHold() {
    SqsTestQueue queue = queue("VisibilityTimeout", "0");
    assertThat(queue.attribute("VisibilityTimeout")).isEqualTo("0");

    queue.set("VisibilityTimeout", "600");
    queue.set("MessageRetentionPeriod", "60");
    assertThat(info(queue).getLeaseTimeout()).isEqualTo("1m0s");
    assertThat(queue.attribute("VisibilityTimeout")).isEqualTo("600");

    queue.set("MessageRetentionPeriod", "120");
    assertThat(info(queue).getLeaseTimeout()).isEqualTo("2m0s");
    callNative(Call.QUEUES_UPDATE, info(queue).toBuilder().clearSqs().setReference("unrelated"));
    assertThat(queue.attribute("VisibilityTimeout")).isEqualTo("600");

    callNative(Call.QUEUES_UPDATE, info(queue).toBuilder().clearSqs().setLeaseTimeout("45s"));
    assertThat(queue.attribute("VisibilityTimeout")).isEqualTo("45");
  }

  @Test
  void setsAndRemovesARedrivePolicy() {
    SqsTestQueue last = queue();
    SqsTestQueue dead = queue("RedrivePolicy", last.asTarget(1_000));
    String foreign = "arn:aws:sqs:eu-west-1:123456789012:" + dead.name();
    SqsTestQueue queue = queue("RedrivePolicy", "{\"deadLetterTargetArn\": \"" + foreign + "\"}");

    assertThat(queue.attribute("RedrivePolicy"))
        .isEqualTo("{\"deadLetterTargetArn\":\"" + foreign + "\",\"maxReceiveCount\":10}");
    assertThat(info(queue).getDeadQueue()).isEqualTo(dead.name());
    assertThat(info(queue).getMaxAttempts()).isEqualTo(10);
    assertThat(
            dead.ok("ListDeadLetterSourceQueues")
                .path("queueUrls")
                .valueStream()
                .map(JsonNode::asText))
        .containsExactly(url(queue.name()));

    for (String inert : List.of(queue.asTarget(2), "")) {
      queue.set("RedrivePolicy", dead.asTarget(1));
      queue.set("RedrivePolicy", inert);
      assertThat(queue.attribute("RedrivePolicy")).isEqualTo(inert);
      assertThat(info(queue).getDeadQueue()).isEmpty();
      assertThat(info(queue).getMaxAttempts()).isZero();
    }
    assertThat(dead.ok("ListDeadLetterSourceQueues").toString()).isEqualTo("{\"queueUrls\":[]}");
  }

  @Test
  void refusesAnInvalidRedrivePolicy() {
    SqsTestQueue queue = queue();
    SqsTestQueue dead = queue();
    String missing = new SqsTestQueue(sqs, prefix).asTarget(1);
    Failure noTarget =
        Failure.invalid("RedrivePolicy", missing, "Dead letter target does not exist.");

    for (String bad :
        List.of(
            dead.asTarget(0), dead.asTarget(1_001), "{}", "x", "{\"deadLetterTargetArn\":\"x\"}")) {
      assertThat(queue.refusedSet("RedrivePolicy", bad)).isEqualTo(invalidValue("RedrivePolicy"));
    }
    assertThat(queue.refusedSet("RedrivePolicy", missing)).isEqualTo(noTarget);
    assertThat(
            sqs.refused(
                "CreateQueue",
                "QueueName",
                prefix + "x",
                "Attributes",
                map("RedrivePolicy", missing)))
        .isEqualTo(noTarget);
    assertThat(queue.refusedSet("RedrivePolicy", fifo().asTarget(1)).message())
        .contains("same type");

    assertThat(queue.attribute("RedrivePolicy")).isEmpty();
  }

  @Test
  void changesAQueueWhoseDeadLetterQueueHasBeenDeleted() {
    SqsTestQueue dead = queue();
    SqsTestQueue queue = queue("RedrivePolicy", dead.asTarget(1));

    dead.ok("DeleteQueue");
    queue.set("DelaySeconds", "1");

    assertThat(queue.attribute("RedrivePolicy")).isEqualTo(dead.asTarget(1));
    assertThat(dead.refused("ListDeadLetterSourceQueues")).isEqualTo(noSuchQueue());
  }

  @Test
  void losesNoneOfSeveralConcurrentChanges() {
    SqsTestQueue queue = queue();
    SqsTestQueue dead = queue();
    List<CompletableFuture<Answer>> changes = new ArrayList<>();
    Map<String, Object> attributes =
        map("DelaySeconds", "7", "Policy", "{}", "RedrivePolicy", dead.asTarget(2));

    attributes.forEach((name, value) -> {
      changes.add(sqs.later("SetQueueAttributes", queue.withUrl("Attributes", map(name, value))));
      changes.add(sqs.later("TagQueue", queue.withUrl("Tags", map(name, "tag"))));
    });

    assertThat(changes).allSatisfy(change -> assertThat(change.join().status()).isEqualTo(200));
    assertThat(queue.attributes("DelaySeconds", "Policy", "RedrivePolicy")).isEqualTo(attributes);
    assertThat(queue.ok("ListQueueTags").path("Tags")).hasSize(3);
  }

  @Test
  void showsANativeQueueAndKeepsItsOtherSettings() {
    SqsTestQueue dead = queue();
    SqsTestQueue queue =
        nativeQueue(
            info ->
                info.setLeaseTimeout("1500ms")
                    .setDeadQueue(dead.name())
                    .setMaxAttempts(4)
                    .setReference("mine")
                    .setRequestedPartitions(2)
                    .setRetryDelay("1m")
                    .setFlow(QueueFlow.newBuilder().setMaxLeased(9)),
            "");
    QueueInfo before = info(queue);
    assertThat(queue.attributes("VisibilityTimeout", "RedrivePolicy").values())
        .containsExactly(dead.asTarget(4), "2");

    queue.set("DelaySeconds", "1");

    assertThat(info(queue).toBuilder().clearSqs().setUpdatedAt(before.getUpdatedAt()).build())
        .isEqualTo(before);
  }

  @Test
  void listsQueuesByNameInPages() {
    List<String> urls = new ArrayList<>();
    for (String name : List.of("b", "a", "B")) {
      urls.add(url(SqsTestQueue.create(sqs, prefix + name).name()));
    }
    Collections.sort(urls);
    SqsTestQueue hidden = nativeQueue(info -> info, ".not-for-sqs");

    JsonNode all = sqs.ok("ListQueues", "QueueNamePrefix", prefix);
    JsonNode first = sqs.ok("ListQueues", "QueueNamePrefix", prefix, "MaxResults", 2);
    String token = first.path("NextToken").asText();
    JsonNode last =
        sqs.ok("ListQueues", "QueueNamePrefix", prefix, "MaxResults", 1, "NextToken", token);

    assertThat(all.path("QueueUrls")).extracting(JsonNode::asText).isEqualTo(urls);
    assertThat(first.path("QueueUrls")).extracting(JsonNode::asText).isEqualTo(urls.subList(0, 2));
    assertThat(last.path("QueueUrls")).extracting(JsonNode::asText).containsExactly(urls.getLast());
    assertThat(List.of(all, last)).noneMatch(page -> page.has("NextToken"));
    assertThat(sqs.ok("ListQueues", "QueueNamePrefix", prefix + "none")).isEmpty();
    assertThat(hidden.refused("ReceiveMessage")).isEqualTo(noSuchQueue());
    assertThat(sqs.refused("ListQueues", "MaxResults", 0).code()).isEqualTo(INVALID);
    assertThat(sqs.refused("ListQueues", "MaxResults", 1_001).code()).isEqualTo(INVALID);
    assertThat(sqs.refused("ListQueues", "NextToken", "?").code()).isEqualTo(INVALID);
    callNative(
        Call.QUEUES_DELETE,
        QueuesDeleteRequest.newBuilder().setQueueName(hidden.name()).setForce(true));
  }

  @Test
  void keepsTags() {
    sqs.ok("CreateQueue", "QueueName", prefix, "tags", map("team", "a", "old", "x"));
    SqsTestQueue queue = new SqsTestQueue(sqs, prefix);
    String longKey = "ä".repeat(128);
    String longValue = "😀".repeat(256);

    queue.ok("TagQueue", "Tags", map("team", "b", "Team", "", longKey, longValue));
    queue.ok("UntagQueue", "TagKeys", List.of("old", "absent"));

    Map<String, String> tags = Map.of("team", "b", "Team", "", longKey, longValue);
    assertThat(SqsTestQueue.texts(queue.ok("ListQueueTags").path("Tags"))).isEqualTo(tags);
    assertThat(info(queue).getTags().getEntriesMap()).isEqualTo(tags);
    queue.ok("UntagQueue", "TagKeys", List.copyOf(tags.keySet()));
    assertThat(queue.ok("ListQueueTags")).isEmpty();
  }

  @Test
  void limitsTags() {
    SqsTestQueue queue = queue();
    Map<String, Object> fifty = map();
    IntStream.range(0, 50).forEach(i -> fifty.put("key" + i, "value"));
    for (Map<String, Object> bad :
        List.of(
            map("", "v"), map("k".repeat(129), "v"), map("k", "v".repeat(257)), map("k", "\0"))) {
      assertThat(queue.refused("TagQueue", "Tags", bad).code()).isEqualTo(INVALID);
    }

    queue.ok("TagQueue", "Tags", fifty);

    assertThat(queue.refused("TagQueue", "Tags", map("one", "more")).code()).isEqualTo(INVALID);
    assertThat(queue.refused("TagQueue")).isEqualTo(Failure.missing("Tags"));
    assertThat(queue.refused("UntagQueue", "TagKeys", List.of()))
        .isEqualTo(Failure.missing("TagKeys"));
    assertThat(SqsTestQueue.texts(queue.ok("ListQueueTags").path("Tags"))).isEqualTo(fifty);
  }

  @Test
  void countsAndPurgesMessagesInEveryState() {
    SqsTestQueue queue = queue();
    queue.send("in flight");
    queue.receiveOne();
    queue.send("visible");
    queue.send("visible");
    IntStream.range(0, 3).forEach(_ -> queue.send("delayed", "DelaySeconds", 900));
    queue.awaitCounts(2, 1, 3);

    queue.ok("PurgeQueue");

    queue.awaitCounts(0, 0, 0);
    queue.ok("PurgeQueue");
  }

  @Test
  void deletesAQueueWithMessagesAndEndsItsPolls() {
    SqsTestQueue queue = queue();
    queue.send("delayed", "DelaySeconds", 900);
    CompletableFuture<Answer> poll = poll(queue, "WaitTimeSeconds", 20);

    queue.ok("DeleteQueue");

    assertThat(sqs.failure(poll.join())).isEqualTo(noSuchQueue());
    for (String action :
        List.of(
            "SendMessage",
            "SendMessageBatch",
            "ReceiveMessage",
            "DeleteMessage",
            "DeleteMessageBatch",
            "ChangeMessageVisibility",
            "ChangeMessageVisibilityBatch",
            "GetQueueAttributes",
            "SetQueueAttributes",
            "PurgeQueue",
            "DeleteQueue",
            "TagQueue",
            "UntagQueue",
            "ListQueueTags")) {
      assertThat(queue.refused(action)).as(action).isEqualTo(noSuchQueue());
      assertThat(sqs.refused(action)).as(action).isEqualTo(Failure.missing("QueueUrl"));
    }
    SqsTestQueue.create(sqs, queue.name()).awaitCounts(0, 0, 0);
  }

  @Test
  void doesNotCompareAnAttributeWithoutEffectThatWasNeverSet() {
    SqsTestQueue queue = fifo();
    Object[] again = {
      "QueueName",
      queue.name(),
      "Attributes",
      map("FifoThroughputLimit", "perMessageGroupId", "Policy", "{}")
    };

    assertThat(sqs.ok("CreateQueue", again).path("QueueUrl").asText()).isEqualTo(url(queue.name()));
    queue.set("FifoThroughputLimit", "perQueue");
    assertThat(sqs.refused("CreateQueue", again).code()).isEqualTo("QueueAlreadyExists");
  }

  private static Object[] permission(String label, String... actions) {
    return new Object[] {
      "Label", label, "AWSAccountIds", List.of("123456789012"), "Actions", List.of(actions)
    };
  }

  @Test
  void addsAndRemovesTheStatementsOfThePolicy() {
    SqsTestQueue queue = queue();

    queue.ok("AddPermission", permission("a", "SendMessage", "GetQueueUrl"));
    queue.ok("AddPermission", permission("a", "SendMessage", "GetQueueUrl"));

    String expected =
        """
        {"Version": "2012-10-17", "Id": "%1$s/SQSDefaultPolicy", "Statement": [
          {"Sid": "a", "Effect": "Allow", "Principal": {"AWS": "arn:aws:iam::123456789012:root"},
           "Action": ["SQS:SendMessage", "SQS:GetQueueUrl"], "Resource": "%1$s"}]}
        """
            .formatted(queue.arn());
    assertThat(SqsWire.json(queue.attribute("Policy"))).isEqualTo(SqsWire.json(expected));
    queue.ok("RemovePermission", "Label", "a");
    assertThat(queue.attribute("Policy")).isEmpty();
  }

  @Test
  void checksPermissionsAndKeepsTheOtherStatements() {
    SqsTestQueue queue = queue("Policy", "{\"Statement\":{\"Sid\":\"own\"}}");

    queue.ok("AddPermission", permission("a", "*"));
    queue.ok("RemovePermission", "Label", "a");

    assertThat(queue.refused("AddPermission", permission("own", "*")))
        .isEqualTo(Failure.invalid("Label", "own", "Already exists."));
    assertThat(queue.refused("AddPermission", permission("a")))
        .isEqualTo(Failure.missing("Actions"));
    assertThat(queue.refused("AddPermission", permission("a b", "*")).code()).isEqualTo(INVALID);
    assertThat(queue.refused("AddPermission", permission("a", "Publish")).code())
        .isEqualTo(INVALID);
    assertThat(queue.refused("RemovePermission", "Label", "a").code()).isEqualTo(INVALID);
    assertThat(queue.attribute("Policy")).isEqualTo("{\"Statement\":[{\"Sid\":\"own\"}]}");
  }
}
