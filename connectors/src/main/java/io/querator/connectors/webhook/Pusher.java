package io.querator.connectors.webhook;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.opentelemetry.api.OpenTelemetry;
import io.querator.api.ReplyException;
import io.querator.api.push.PushRoutes;
import io.querator.api.push.PushRoutes.Destination;
import io.querator.api.push.PushTask;
import io.querator.api.push.PushedQueue;
import io.querator.client.ClientSettings;
import io.querator.client.QueratorClient;
import io.querator.client.http.Request;
import io.querator.client.message.PushStatus;
import io.querator.client.push.PushFormat;
import io.querator.client.push.PushHeaders;
import io.querator.client.push.PushUrl;
import io.querator.client.work.Codec;
import io.querator.client.work.GiveBack;
import io.querator.client.work.Item;
import io.querator.client.work.Reject;
import io.querator.client.work.RetryLater;
import io.querator.client.work.Worker;
import io.querator.queue.budget.Account;
import io.querator.queue.budget.MemoryPool;
import io.querator.queue.budget.Reservation;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.PushTarget;
import io.querator.webhook.Webhook;
import io.querator.webhook.WebhookAnswer;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Pushes the items of one queue with one version of its settings. Thread-safe.
///
/// It is an ordinary [Worker], which leases, extends, completes and retries. This class is the
/// handler, and a [LeaseGate] controls what the worker leases.
final class Pusher implements PushTask.Consumer {

  private static final int PREFETCH = 200;
  private static final int GONE = 410;

  /// The statuses with which a server says that it is down or overloaded. 407 comes from a proxy,
  /// and those from 520 on from Cloudflare if it cannot reach the server.
  private static final Set<Integer> TROUBLE =
      Set.of(407, 429, 502, 503, 504, 520, 521, 522, 523, 524, 530);

  private static final Duration RETRY_AFTER_MAX = Duration.ofHours(1);

  /// After a change of the settings, running requests end by their own timeout, which is shorter.
  private static final Duration GRACE = Duration.ofMinutes(20);

  private static final Logger log = LoggerFactory.getLogger(Pusher.class);

  private final Context node;
  private final PushedQueue queue;
  private final PushRoutes routes;
  private final Webhook webhook;
  private final Redaction redaction;
  private final Endpoints endpoints;
  private final ParkedLeases parked;
  private final QueratorClient client;
  private final Worker worker;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final LifeCycle life;
  private final PushBudget budget;
  private final LeaseGate gate;

  /// When the pusher last had a request or a lease call running, or waited for its resting `url`.
  private volatile Instant activeAt;

  /// What the pushers of a node share.
  record Context(
      Pushers.Settings settings,
      LeaseGate.Calls calls,
      Receivers receivers,
      RequestSlots slots,
      MemoryPool pool,
      PushObserver observer,
      InstantSource clock) {}

  Pusher(Context node, PushedQueue queue) {
    this.node = node;
    this.queue = queue;
    PushTarget target = queue.target();
    routes = new PushRoutes(target);
    Map<String, String> headers = new HashMap<>(target.headers());
    headers.put("User-Agent", "Querator/" + node.settings().version());
    webhook = new Webhook(PushFormat.parse(target.format()), headers, hasUrl(), JsonText::isValue);
    redaction = new Redaction(target);
    endpoints = new Endpoints(node.clock());
    parked = new ParkedLeases(queue.name(), node.clock());
    life = new LifeCycle(queue::isCurrent);
    budget =
        new PushBudget(
            node.pool(),
            node.slots(),
            queue.account(),
            webhook.format() == PushFormat.CLOUDEVENTS_JSON,
            node.clock());
    gate = new LeaseGate(node.calls(), life, hasUrl(), budget, endpoints, parked);
    activeAt = node.clock().instant();
    // A client needs an address, but this one never connects to it.
    client = new QueratorClient(ClientSettings.of(URI.create("http://node.invalid")), gate);
    worker =
        Worker.builder(client, queue.name())
            .handle(Codec.bytes(), this::handle)
            .clientId("push@" + node.settings().node())
            .concurrency(target.inFlight())
            .prefetch(queue.allowsPrefetch() ? PREFETCH : 0)
            .grace(GRACE)
            .threads(Thread.ofVirtual().name("push").factory())
            .openTelemetry(OpenTelemetry.noop())
            // Without a listener, the worker logs each rejected item with the receiver's response.
            .onSettled((_, _) -> {})
            .logLastFailures(false)
            .build();
    life.onStop(() -> {
      worker.stop();
      Thread.ofVirtual().name("push-stop").start(this::finish);
    });
  }

  void start() {
    worker.start();
  }

  private boolean hasUrl() {
    return !queue.target().url().isEmpty();
  }

  private void handle(Item<byte[]> item) throws InterruptedException {
    Account account = queue.account();
    try (Reservation _ = budget.take(item.id())) {
      if (!life.await(() -> node.slots().acquire(account, GRACE))) {
        throw new GiveBack();
      }
      try {
        deliver(item);
      } finally {
        node.slots().release(account);
      }
    }
  }

  private void deliver(Item<byte[]> item) throws InterruptedException {
    if (!life.isRunning()) {
      throw new GiveBack();
    }
    Destination destination = destination(item);
    endpoints.endRestsAfter(queue.updatedAt());
    Endpoint endpoint = hasUrl() ? Endpoint.ONLY : endpoints.of(item.tenant(), item.headers());
    Endpoints.Permit permit = endpoints.begin(endpoint).orElseThrow(() -> giveBack(endpoint));
    Receivers.Result result;
    try {
      result = send(item, destination);
    } catch (InterruptedException | RuntimeException e) {
      endpoints.abandoned(permit);
      throw e;
    }
    settle(item, permit, destination, result);
  }

  private GiveBack giveBack(Endpoint resting) {
    return endpoints.hasHealthySibling(resting)
        ? new GiveBack(endpoints.deferral(resting))
        : new GiveBack();
  }

  /// An item may have been imported or redriven, or be older than the queue's settings.
  private Destination destination(Item<?> item) {
    try {
      return routes.destination(item.tenant(), item.headers());
    } catch (ReplyException e) {
      boolean isCopy = !item.parent().isEmpty() && !item.headers().containsKey(PushHeaders.URL);
      throw new Reject(
          isCopy
              ? e.text()
                  + "; the item from '"
                  + item.parentQueue()
                  + "' has no such header, so let a worker add an item for each endpoint"
              : e.text());
    }
  }

  private Receivers.Result send(Item<byte[]> item, Destination destination)
      throws InterruptedException {
    PushUrl url = destination.url();
    Request request =
        webhook
            .with(destination.headers())
            .request(item, url.origin(), url.target(), routes.secrets(item.tenant(), destination));
    long startNanos = System.nanoTime();
    inFlight.incrementAndGet();
    try {
      Receivers.Result result =
          node.receivers().send(request, destination.publicOnly(), queue.target().timeout());
      Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
      node.observer().requested(item, url.origin().authority(), result.label(), took);
      return result;
    } finally {
      inFlight.decrementAndGet();
    }
  }

  /// Records the result for the endpoint, and throws what the worker must do unless it succeeded.
  private void settle(
      Item<?> item, Endpoints.Permit permit, Destination destination, Receivers.Result result) {
    String host = destination.url().origin().authority();
    switch (result) {
      case Receivers.Result.Unanswered(var _, var error) -> {
        endpoints.ended(permit, new Endpoints.Failure(host, error, true, null));
        throw new RetryLater(error);
      }
      case Receivers.Result.Answered(var given) -> {
        WebhookAnswer answer = redaction.of(given, destination);
        if (answer.meaning() == WebhookAnswer.Meaning.ACCEPTED) {
          endpoints.ended(permit, null);
          if (queue.keepsItems() || item.part().isPresent()) {
            item.setResultText(result(answer));
          }
          return;
        }
        Duration delay =
            answer.retryAfter() == null
                ? null
                : Collections.min(List.of(answer.retryAfter(), RETRY_AFTER_MAX));
        endpoints.ended(
            permit,
            new Endpoints.Failure(host, answer.error(), TROUBLE.contains(answer.status()), delay));
        throw verdict(item, answer, delay);
      }
    }
  }

  private static String result(WebhookAnswer answer) {
    String body = new String(JsonStringEncoder.getInstance().quoteAsString(answer.body()));
    return "{\"status\":" + answer.status() + ",\"body\":\"" + body + "\"}";
  }

  private RuntimeException verdict(Item<?> item, WebhookAnswer answer, @Nullable Duration delay) {
    if (answer.status() == GONE && !item.headers().containsKey(PushHeaders.URL)) {
      return pause() ? new GiveBack() : new RetryLater(answer.error());
    }
    if (answer.status() == GONE || answer.meaning() == WebhookAnswer.Meaning.REJECTED) {
      return new Reject(answer.error());
    }
    return delay == null
        ? new RetryLater(answer.error())
        : new RetryLater(queue.retryDelay(item.attempts(), delay), answer.error());
  }

  /// Pauses the queue because its `url` is gone. The lock makes concurrent responses share one
  /// call.
  ///
  /// @return false if the item would be sent to the same URL again at once
  private synchronized boolean pause() {
    if (queue.isPaused() || !life.isRunning()) {
      return true;
    }
    try {
      return queue.pause();
    } catch (StorageException e) {
      log.atWarn()
          .addKeyValue("queue", queue.name())
          .addKeyValue("error", e.getMessage())
          .log("cannot pause a queue whose url responded with 410");
      return false;
    }
  }

  @Override
  public boolean maintain() {
    if (!life.isRunning()) {
      return false;
    }
    if (!worker.isRunning() && life.isRunning()) {
      throw new IllegalStateException("the worker has ended, and has logged the reason");
    }
    endpoints.endRestsAfter(queue.updatedAt());
    // With `url`, only a lease call that was already waiting can have brought items. They are
    // released at once, because the gate holds back further calls.
    parked.maintain(
        client,
        endpoint ->
            !hasUrl()
                && (endpoints.state(endpoint) == Endpoints.State.BLOCKED
                    || budget.waitsForMemory(endpoint.tenant())));
    if (!hasUrl()) {
      parked.defer(client, endpoints, queue::maxLeased);
    }
    budget.expire();
    endpoints.forgetIdle();
    boolean rests = hasUrl() && endpoints.state(Endpoint.ONLY) == Endpoints.State.BLOCKED;
    if (gate.pollActivity() || inFlight.get() > 0 || rests) {
      activeAt = node.clock().instant();
    }
    return true;
  }

  @Override
  public void stop() {
    stop(!queue.isOwnedHere());
  }

  /// Leases no more items, and releases those whose requests have not begun.
  ///
  /// @param breaksOff whether requests that outlast the node's shutdown timeout are broken off
  void stop(boolean breaksOff) {
    life.stop();
    if (breaksOff) {
      long millis = node.settings().shutdownTimeout().toMillis();
      var _ =
          life.whenEnded()
              .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
              .thenRun(worker::stopNow);
    }
  }

  private void finish() {
    try (client;
        budget) {
      parked.maintain(client, _ -> false);
      worker.close();
      // The worker's last lease calls may have parked more.
      parked.maintain(client, _ -> false);
    } finally {
      life.end();
    }
  }

  /// Completes after a stop, when every item has been settled or released.
  CompletableFuture<?> whenEnded() {
    return life.whenEnded();
  }

  PushStatus status() {
    return endpoints
        .status()
        .setNode(node.settings().node())
        .setInFlight(inFlight.get())
        .setStalledSeconds((double) activeAt.until(node.clock().instant()).toSeconds())
        .build();
  }

  boolean isStopped() {
    return !life.isRunning();
  }
}
