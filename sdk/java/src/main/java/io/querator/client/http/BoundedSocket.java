package io.querator.client.http;

import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.impl.io.SocketHolder;
import org.jspecify.annotations.Nullable;

/// The streams under a [Connection]. Owned by the thread that is using the connection.
///
/// HttpCore limits neither the total size of a head nor the number of interim responses, and it
/// takes a head that is cut off for a complete one. These streams close those gaps.
final class BoundedSocket extends SocketHolder {
  /// The JDK keeps a native buffer as large as the largest write for each thread.
  private static final int WRITE_BYTES_MAX = 64 * 1024;

  private final int headBytesMax;
  private int bytesLeft;
  private boolean inHead;
  private long bytesRead;
  private @Nullable IOException writeFailure;

  /// @param headBytesMax the limit for all status lines and headers of a response together, and for
  ///   each chunk header or trailer
  BoundedSocket(Socket socket, int headBytesMax) {
    super(socket);
    this.headBytesMax = headBytesMax;
  }

  /// Call it before each request.
  void expectHead() {
    inHead = true;
    bytesLeft = headBytesMax;
  }

  /// Call it before each read from a body.
  void expectBody() {
    inHead = false;
    bytesLeft = headBytesMax;
  }

  long bytesRead() {
    return bytesRead;
  }

  /// A failed write is not thrown, because a server that refuses a large body may respond and close
  /// without reading it. If there is no response, the read fails instead.
  @Nullable IOException writeFailure() {
    return writeFailure;
  }

  @Override
  protected InputStream getInputStream(Socket socket) throws IOException {
    return new FilterInputStream(socket.getInputStream()) {
      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        if (bytesLeft == 0) {
          throw new MessageConstraintException(
              "the response has over " + headBytesMax + " header bytes");
        }
        int count = in.read(bytes, from, Math.min(length, bytesLeft));
        if (count < 0 && inHead) {
          throw (EOFException)
              new EOFException("the connection was closed before the whole response had arrived")
                  .initCause(writeFailure);
        }
        bytesLeft -= Math.max(count, 0);
        bytesRead += Math.max(count, 0);
        return count;
      }
    };
  }

  @Override
  protected OutputStream getOutputStream(Socket socket) throws IOException {
    return new FilterOutputStream(socket.getOutputStream()) {
      @Override
      public void write(byte[] bytes, int from, int length) {
        try {
          for (int left = length; left > 0 && writeFailure == null; left -= WRITE_BYTES_MAX) {
            out.write(bytes, from + length - left, Math.min(WRITE_BYTES_MAX, left));
          }
        } catch (IOException e) {
          writeFailure = e;
        }
      }
    };
  }
}
