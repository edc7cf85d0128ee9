package io.querator.api.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.Checkpoint;
import io.querator.storage.PartitionKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentGiveBacksTest {
  private static final String UNREADABLE = "querator:unreadable";
  private static final String STEP = "querator:attempts:card";
  private static final String REASON =
      "{'reason':'total is missing','since':'1970-01-01T00:00:00Z'}";
  private static final String ERROR = "{'count':1,'later':[{}],'failure':{'type':'Timeout'}}";

  private Instant now = Instant.EPOCH;
  private PartitionKey partition = new PartitionKey(0);
  private final RecentGiveBacks recent = new RecentGiveBacks(() -> now);

  private void write(String job, String name, String json) {
    SdkRecord.of(Checkpoint.newBuilder().setName(name).setValue(json.replace('\'', '"')).build())
        .ifPresent(record -> recent.add(partition, record, () -> Optional.of(job)));
  }

  @Test
  void reportsAnUnreadableJobAfterTwoMinutesAndForTwoMinutes() {
    now = now.plusSeconds(119);
    write("a", UNREADABLE, REASON);
    assertThat(recent.unreadJob(partition)).isEmpty();

    now = now.plusSeconds(2);
    write("a", UNREADABLE, REASON);
    now = now.plusSeconds(119);
    assertThat(recent.unreadJob(partition)).isPresent();

    now = now.plusSeconds(1);
    assertThat(recent.unreadJob(partition)).isEmpty();
  }

  @Test
  void forgetsAJobWhenItsOwnRecordIsCleared() {
    now = now.plusSeconds(600);
    write("a", UNREADABLE, REASON);

    write("b", UNREADABLE, "null");
    assertThat(recent.unreadJob(partition)).isPresent();

    write("a", UNREADABLE, "null");
    assertThat(recent.unreadJob(partition)).isEmpty();
  }

  @Test
  void estimatesTheErrorsOfAMinute() {
    for (int i = 0; i < 300; i++) {
      now = now.plusSeconds(2);
      write("a", STEP, ERROR);
    }

    assertThat(recent.stepErrors(partition).orElseThrow().perMinuteAt(now)).isBetween(29.0, 31.0);
  }

  @Test
  void doesNotCountErrorsThatAreFollowedByNoRelease() {
    write("a", STEP, "{'count':1,'error':'from an earlier mode'}");
    write("a", STEP, "{'count':0,'failure':{'type':'Timeout'}}");
    write("a", STEP, "{'count':3,'failure':{'type':'Timeout'},'rejection':'failed'}");

    assertThat(recent.stepErrors(partition)).isEmpty();
  }

  @Test
  void ignoresMalformedRecords() {
    now = now.plusSeconds(600);

    for (String json :
        List.of("7", "{'count':1e99}", "{'reason':'x','since':1}", "{'a':" + "[".repeat(9_999))) {
      write("a", STEP, json);
      write("a", UNREADABLE, json);
    }
    for (int end = 0; end < ERROR.length(); end++) {
      write("a", STEP, ERROR.substring(0, end));
    }

    assertThat(recent.stepErrors(partition)).isEmpty();
    assertThat(recent.unreadJob(partition)).isEmpty();
  }

  @Test
  void remembersAThousandPartitions() {
    for (int i = 0; i <= 1_000; i++) {
      partition = new PartitionKey(i);
      write("a", STEP, ERROR);
    }

    assertThat(recent.stepErrors(new PartitionKey(0))).isEmpty();
    assertThat(recent.stepErrors(new PartitionKey(1))).isPresent();
  }
}
