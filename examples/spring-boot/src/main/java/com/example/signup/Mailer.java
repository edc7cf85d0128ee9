package com.example.signup;

import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import io.querator.spring.OnJob;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/// Stands in for a slow mail server: it waits and logs.
@Component
class Mailer {
  private static final Logger LOG = LoggerFactory.getLogger(Mailer.class);

  @OnJob("welcome-email")
  void welcome(Item<Welcome> item) throws InterruptedException {
    String email = item.payload().email();
    if (email == null || !email.matches("[\\w.+-]+@[\\w.-]+")) {
      throw new Reject("not a mail address");
    }
    // Your call of the mail server goes here. The pause leaves time to try Ctrl-C during a mail.
    TimeUnit.SECONDS.sleep(3);
    LOG.info("welcomed {} at attempt {}", email, item.attempts());
  }
}
