package io.querator.node.http.transport;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Writes responses in slices, so that the watchdog can see progress and a disconnected client is
/// detected. Used only by the connection's thread.
final class SlicedWriter implements DataWriter {
  private static final int SLICE_BYTES = 64 * 1024;

  /// The pauses in [#probe], which allow time for a TCP reset to arrive.
  private static final int[] PAUSES_MILLIS = {1, 4, 20};

  private final DataWriter socket;
  private final Connection connection;

  SlicedWriter(DataWriter socket, Connection connection) {
    this.socket = socket;
    this.connection = connection;
  }

  @Override
  public void write(BufferData... buffers) {
    write(BufferData.create(buffers));
  }

  @Override
  public void write(BufferData buffer) {
    ConnectionPhase before = connection.phase();
    beginSlice();
    if (connection.mayBeGone()) {
      probe(buffer);
    }
    if (buffer.available() <= SLICE_BYTES) {
      socket.write(buffer);
    } else {
      writeSlices(buffer);
    }
    connection.enter(before);
  }

  @Override
  public void writeNow(BufferData... buffers) {
    writeNow(BufferData.create(buffers));
  }

  /// Helidon uses this only for `100 Continue`, which HTTP/1.0 clients do not understand.
  @Override
  public void writeNow(BufferData buffer) {
    if (!connection.requestReader().http10()) {
      write(buffer);
    }
  }

  @Override
  public void flush() {
    socket.flush();
  }

  @Override
  public void close() {
    socket.close();
  }

  /// Sends the first bytes one by one, to find out whether the client is still reading. If it has
  /// disconnected, the first byte causes a TCP reset and a later write fails.
  private void probe(BufferData buffer) {
    for (int i = 0; i < PAUSES_MILLIS.length && buffer.available() > 1; i++) {
      socket.write(BufferData.create(new byte[] {(byte) buffer.read()}));
      new CompletableFuture<Void>()
          .completeOnTimeout(null, PAUSES_MILLIS[i], TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private void writeSlices(BufferData buffer) {
    byte[] slice = new byte[SLICE_BYTES];
    while (!buffer.consumed()) {
      int length = buffer.read(slice);
      beginSlice();
      socket.write(BufferData.create(slice, 0, length));
    }
  }

  private void beginSlice() {
    connection.enter(ConnectionPhase.SENDING);
    connection.charge().beforeWriting();
  }
}
