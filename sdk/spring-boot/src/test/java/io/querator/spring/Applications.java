package io.querator.spring;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/// Small applications with the starter.
final class Applications {
  static final ApplicationContextRunner PLAIN =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(QueratorAutoConfiguration.class));
  static final ApplicationContextRunner FAKED = PLAIN.withUserConfiguration(Faked.class);

  @AutoConfigureFakeNode
  static class Faked {}

  private Applications() {}
}
