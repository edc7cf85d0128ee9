package io.querator.client.work;

import static java.util.Objects.requireNonNull;

import ch.qos.logback.classic.Level;
import io.sentry.Hint;
import io.sentry.Sentry;
import io.sentry.SentryEnvelope;
import io.sentry.SentryEnvelopeItem;
import io.sentry.SentryEvent;
import io.sentry.SentryOptions;
import io.sentry.logback.SentryAppender;
import io.sentry.transport.ITransport;
import io.sentry.transport.RateLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/// Connects the real Sentry SDK to the workers' log, and records what it would send.
public final class SentryEvents implements AutoCloseable {
  private final Logger logger = Logger.getLogger("io.querator.client.work");
  private final List<SentryEvent> events = new CopyOnWriteArrayList<>();
  private final SLF4JBridgeHandler bridge = new SLF4JBridgeHandler();
  private final ch.qos.logback.classic.Logger logback =
      (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(logger.getName());
  private final SentryAppender appender = new SentryAppender();

  public SentryEvents(Level level) {
    SentryOptions options = new SentryOptions();
    options.setDsn("http://key@sentry.invalid/1");
    options.setAttachServerName(false);
    options.setEnableUncaughtExceptionHandler(false);
    options.setTransportFactory((_, _) -> new Transport());
    appender.setOptions(options);
    appender.setContext(logback.getLoggerContext());
    appender.setMinimumEventLevel(level);
    appender.start();
    logback.addAppender(appender);
    logger.addHandler(bridge);
  }

  public List<String> messages() {
    return events.stream().map(SentryEvents::message).toList();
  }

  private static String message(SentryEvent event) {
    return String.valueOf(requireNonNull(event.getMessage()).getFormatted());
  }

  SentryEvent await(String text) {
    return Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> events.stream().filter(event -> message(event).contains(text)).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Override
  public void close() {
    logger.removeHandler(bridge);
    logback.detachAppender(appender);
    Sentry.close();
  }

  private final class Transport implements ITransport {
    @Override
    public void send(SentryEnvelope envelope, Hint hint) throws IOException {
      for (SentryEnvelopeItem item : envelope.getItems()) {
        try {
          Optional.ofNullable(item.getEvent(Sentry.getCurrentScopes().getOptions().getSerializer()))
              .ifPresent(events::add);
        } catch (Exception e) {
          throw new IOException(e);
        }
      }
    }

    @Override
    public @Nullable RateLimiter getRateLimiter() {
      return null;
    }

    @Override
    public void flush(long timeoutMillis) {}

    @Override
    public void close(boolean isRestarting) {}

    @Override
    public void close() {}
  }
}
