package io.querator.connectors.webhook;

import io.querator.api.Api;
import io.querator.api.Caller;
import io.querator.api.push.AllowedAddresses;
import io.querator.api.push.DirectHosts;
import io.querator.api.push.LocalPush;
import io.querator.api.push.PushTask;
import io.querator.api.push.PushedQueue;
import io.querator.client.http.HttpProxy;
import io.querator.client.http.Resolver;
import io.querator.client.message.PushStatus;
import io.querator.queue.budget.MemoryPool;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Runs push delivery for the queues whose first partition this node owns. Thread-safe.
public final class Pushers implements AutoCloseable {
  private final Settings settings;
  private final PushObserver observer;
  private final InstantSource clock;
  private final Receivers receivers;
  private final RequestSlots slots;
  private final MemoryPool pool;

  /// The latest pusher of each queue, by the queue's name.
  private final Map<String, Pusher> latest = new ConcurrentHashMap<>();

  /// Also has the earlier pushers whose requests are still running.
  private final Set<Pusher> running = ConcurrentHashMap.newKeySet();

  private boolean closed;

  /// @param node the name of this node
  /// @param version the version of this build
  /// @param proxy null for direct connections
  /// @param tls null for the default of the JVM
  /// @param memoryBytes for all running requests together
  /// @param reserveBytes see [MemoryPool#withReserve]
  /// @param shutdownTimeout how long requests may continue after the node has lost their queue
  public record Settings(
      String node,
      String version,
      AllowedAddresses allowed,
      @Nullable HttpProxy proxy,
      DirectHosts directHosts,
      @Nullable SSLContext tls,
      int requestsMax,
      long memoryBytes,
      long reserveBytes,
      Duration shutdownTimeout) {}

  public Pushers(Settings settings, PushObserver observer, InstantSource clock) {
    this.settings = settings;
    this.observer = observer;
    this.clock = clock;
    receivers =
        new Receivers(
            settings.allowed(),
            settings.tls(),
            Resolver.SYSTEM,
            settings.proxy(),
            settings.directHosts(),
            InstantSource.system());
    slots = new RequestSlots(settings.requestsMax());
    pool = MemoryPool.withReserve("push", settings.memoryBytes(), settings.reserveBytes());
  }

  /// Push delivery has its own pool, because a receiver can hold an item for minutes.
  public MemoryPool pool() {
    return pool;
  }

  /// Starts to push a queue. After [#close], the result is a consumer that has already stopped.
  public synchronized PushTask.Consumer start(Api api, PushedQueue queue) {
    LeaseGate.Calls calls = new NodeCalls(api, new Caller("push@" + settings.node()));
    Pusher pusher =
        new Pusher(
            new Pusher.Context(settings, calls, receivers, slots, pool, observer, clock), queue);
    if (closed) {
      pusher.stop();
      return pusher;
    }
    pusher.start();
    latest.put(queue.name(), pusher);
    running.add(pusher);
    var _ =
        pusher
            .whenEnded()
            .thenRun(() -> {
              latest.remove(queue.name(), pusher);
              running.remove(pusher);
            });
    return pusher;
  }

  /// The allowed addresses and the statuses, for the API's handlers.
  public LocalPush local() {
    return new LocalPush(settings.allowed(), this::status);
  }

  private Optional<PushStatus> status(String queue) {
    return Optional.ofNullable(latest.get(queue))
        .filter(pusher -> !pusher.isStopped())
        .map(Pusher::status);
  }

  /// The statuses of the queues that this node pushes, by their names.
  public Map<String, PushStatus> statuses() {
    Map<String, PushStatus> statuses = new HashMap<>();
    latest.forEach((queue, pusher) -> statuses.put(queue, pusher.status()));
    return statuses;
  }

  /// Stops leasing, and waits for the running requests. After the shutdown timeout, it breaks them
  /// off and releases their items. The node must still be serving calls.
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    running.forEach(pusher -> pusher.stop(true));
    running.forEach(pusher -> pusher.whenEnded().join());
    receivers.close();
  }
}
