package io.querator.queue.transfer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/// Turns the log off for a test class whose histories cause thousands of faults on purpose.
final class SilentLog implements BeforeAllCallback, AfterAllCallback {
  private static final Logger log = (Logger) LoggerFactory.getLogger("io.querator.queue");

  @Override
  public void beforeAll(ExtensionContext context) {
    log.setLevel(Level.OFF);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    log.setLevel(null);
  }
}
