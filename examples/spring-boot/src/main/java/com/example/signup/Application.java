package com.example.signup;

import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.work.Producer;
import io.querator.client.work.Strictness;
import io.querator.client.work.Worker;
import java.net.URI;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/// Spring closes each bean before those that it was made of, so the worker finishes its items while
/// the mailer and the client are still there.
@SpringBootApplication
class Application {
  public static void main(String[] arguments) {
    SpringApplication.run(Application.class, arguments);
  }

  @Bean
  QueratorClient querator(
      @Value("${querator.url}") List<URI> nodes, @Value("${querator.api-key}") String apiKey) {
    ClientSettings.Builder settings = ClientSettings.builder(nodes);
    if (!apiKey.isEmpty()) {
      settings.apiKey(apiKey);
    }
    return new QueratorClient(settings.build());
  }

  @Bean
  Producer mails(QueratorClient client, @Value("${signup.queue}") String queue) {
    return Producer.to(client, queue);
  }

  @Bean(initMethod = "start")
  Worker worker(QueratorClient client, Mailer mailer, @Value("${signup.queue}") String queue) {
    return Worker.builder(client, queue)
        .strict(Strictness.V0_6)
        .handle(Welcome.KIND, Welcome.class, mailer)
        .build();
  }
}
