package com.example.signup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.querator.client.work.Ending;
import io.querator.spring.AutoConfigureFakeNode;
import io.querator.spring.FakeWorker;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@AutoConfigureFakeNode
class SignUpsTest {
  @Autowired SignUps signUps;
  @Autowired FakeWorker worker;

  @Test
  void sendsAWelcome() {
    signUps.signUp("ada@example.com");

    assertEquals(Ending.Kind.COMPLETED, worker.run().get(0).kind());
  }

  @Test
  void rejectsWhatIsNoAddress() {
    signUps.signUp("ada");

    assertEquals(Ending.Kind.REJECTED, worker.run().get(0).kind());
  }
}
