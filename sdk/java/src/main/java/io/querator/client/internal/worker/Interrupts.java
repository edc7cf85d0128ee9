package io.querator.client.internal.worker;

import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.spi.AbstractInterruptibleChannel;

/// Remembers that a thread was interrupted, even after a blocking call has cleared the thread's
/// flag.
///
/// The JDK has one callback for interrupts: it closes the channel that the thread is using, before
/// `interrupt()` returns. A blocking operation on a real channel replaces this one, and only the
/// flag remains then.
public final class Interrupts extends AbstractInterruptibleChannel {
  private final Thread thread = Thread.currentThread();

  /// Starts to watch the current thread, which must later call [#stopWatching].
  public Interrupts() {
    begin();
  }

  /// Called by any thread.
  public boolean happened() {
    return !isOpen() || thread.isInterrupted();
  }

  public void stopWatching() {
    try {
      end(true);
    } catch (AsynchronousCloseException e) {
      // This only repeats the interrupt, which the thread's own code has received.
    }
  }

  @Override
  protected void implCloseChannel() {}
}
