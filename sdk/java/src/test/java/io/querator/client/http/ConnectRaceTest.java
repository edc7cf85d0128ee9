package io.querator.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// A listener with a full backlog drops every SYN, as a lost machine does.
@EnabledOnOs(OS.LINUX)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class ConnectRaceTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final int CLIENTS = 16;

  @AutoClose private final ServerSocket lost = new ServerSocket();
  @AutoClose private final ServerSocket healthy = new ServerSocket();
  @AutoClose private final Socket queued = new Socket();
  @AutoClose private final Socket alsoQueued = new Socket();

  @AutoClose("shutdownNow")
  private final ExecutorService callers = Executors.newCachedThreadPool();

  private final Exchange exchange = new Exchange(LONG);

  ConnectRaceTest() throws IOException {}

  @BeforeEach
  void fillTheBacklog() throws IOException {
    listen(lost, 0, 1);
    queued.connect(lost.getLocalSocketAddress());
    alsoQueued.connect(lost.getLocalSocketAddress());
  }

  /// Linux chooses between two listeners of one port by the client's port, like a load balancer.
  @Test
  void everyClientReachesTheHealthyOneOfTwoMachines() throws Exception {
    listen(healthy, lost.getLocalPort(), 2 * CLIENTS);
    Callable<Connection> client =
        () -> {
          try {
            return open(Duration.ofSeconds(6), new Exchange(LONG));
          } catch (ConnectException e) {
            // All attempts of one race in 65,536 go to the lost machine.
            return open(Duration.ofSeconds(6), new Exchange(LONG));
          }
        };

    for (Future<Connection> opened : callers.invokeAll(Collections.nCopies(CLIENTS, client))) {
      Connection connection = opened.get();
      assertThat(connection.isStale()).isFalse();
      connection.close();
    }
  }

  @Test
  void triesTheNextAddressWhileTheFirstIsSilent() throws Exception {
    InetAddress second = InetAddress.getByName("127.0.0.2");
    healthy.bind(new InetSocketAddress(second, lost.getLocalPort()));

    open(lost.getInetAddress(), second).close();

    healthy.accept().close();
  }

  @Test
  void aRefusalAtOneAddressDoesNotEndTheRace() throws Exception {
    InetAddress second = InetAddress.getByName("127.0.0.2");
    healthy.bind(new InetSocketAddress(second, lost.getLocalPort()));
    lost.close();

    open(lost.getInetAddress(), second).close();

    healthy.accept().close();
  }

  @Test
  void theTimeoutIsForAllAttemptsTogether() {
    assertThatThrownBy(() -> open(Duration.ofMillis(1200), exchange))
        .isInstanceOf(ConnectException.class)
        .hasCauseInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void aRefusalEndsTheRace() throws IOException {
    lost.close();

    assertThatThrownBy(() -> open(LONG, exchange))
        .isInstanceOf(ConnectException.class)
        .hasCauseInstanceOf(ConnectException.class);
  }

  @Test
  void aCancellationEndsTheRace() {
    soon(exchange::cancel);

    assertThatThrownBy(() -> open(LONG, exchange)).isInstanceOf(CancellationException.class);
  }

  @Test
  void anInterruptEndsTheRace() {
    soon(Thread.currentThread()::interrupt);

    assertThatThrownBy(() -> open(LONG, exchange)).isInstanceOf(InterruptedException.class);
  }

  private static void soon(Runnable action) {
    CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(action);
  }

  private Connection open(Duration timeout, Exchange within) throws Exception {
    Origin origin = new Origin(false, "127.0.0.1", lost.getLocalPort());
    return new Connector(timeout, null, Resolver.SYSTEM, _ -> Optional.empty(), 1000)
        .open(origin, within);
  }

  private Connection open(InetAddress... addresses) throws Exception {
    Origin origin = new Origin(false, "node.test", lost.getLocalPort());
    return new Connector(LONG, null, _ -> List.of(addresses), _ -> Optional.empty(), 1000)
        .open(origin, exchange);
  }

  private static void listen(ServerSocket listener, int port, int backlog) throws IOException {
    listener.setOption(StandardSocketOptions.SO_REUSEPORT, true);
    listener.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port), backlog);
  }
}
