package com.example.signup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.querator.client.QueratorClient;
import io.querator.client.task.Job;
import io.querator.client.task.JobState;
import io.querator.client.work.LocalNode;
import io.querator.spring.Jobs;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;

/// Runs a real node: put `querator` on the PATH, and run `mvn test -Dtest=MailerIT`.
@SpringBootTest
class MailerIT {
  @TestConfiguration
  static class RealNode {
    @Bean
    LocalNode node() throws Exception {
      return LocalNode.start();
    }

    @Bean
    QueratorClient client(LocalNode node) {
      return QueratorClient.to(node.uri());
    }
  }

  @Test
  void sendsAWelcome(@Autowired Jobs jobs) throws Exception {
    jobs.enqueue(new Welcome("ada@example.com"), job -> job.alias("ada"));

    Job<Void> job = jobs.byAlias(Welcome.class, "ada");
    job.result(Duration.ofMinutes(1));
    assertEquals(JobState.COMPLETED, job.status().state());
  }
}
