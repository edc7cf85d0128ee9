package io.querator.cli.spawn;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// The POSIX calls for which Java has no equivalent. None of them blocks. Thread-safe.
final class Libc {
  // Linking is slow, so the functions that most workers never need are linked when they are called.
  private static final MethodHandle PIPE = link("pipe", ADDRESS);
  private static final MethodHandle CLOSE = link("close", JAVA_INT);

  private static final int STDOUT = 1;
  private static final int WNOHANG = 1;
  private static final short POLLOUT = 4;
  private static final short POLLERR = 8;
  private static final short POLLHUP = 16;

  private Libc() {}

  /// Returns the descriptors of a new pipe: first the one for reading, then the one for writing.
  static int[] pipe() throws IOException {
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment ends = memory.allocate(JAVA_INT, 2);
      if (call(PIPE, ends) != 0) {
        throw new IOException("cannot create a pipe, because too many files are open");
      }
      return ends.toArray(JAVA_INT);
    }
  }

  static void close(int descriptor) {
    call(CLOSE, descriptor);
  }

  /// Whether stdout is a pipe or socket whose other end is closed. Java could only find that out by
  /// writing to it.
  static boolean isStdoutClosed() {
    try (Arena memory = Arena.ofConfined()) {
      // struct pollfd {int fd; short events; short revents;}
      MemorySegment entry = memory.allocateFrom(JAVA_INT, STDOUT, 0);
      entry.set(JAVA_SHORT, 4, POLLOUT);
      call(link("poll", ADDRESS, JAVA_LONG, JAVA_INT), entry, 1L, 0);
      return (entry.get(JAVA_SHORT, 6) & (POLLERR | POLLHUP)) != 0;
    }
  }

  /// Collects the exit status of a child. Does nothing if the child still runs, or is already gone.
  static void reap(long pid) {
    call(link("waitpid", JAVA_INT, ADDRESS, JAVA_INT), (int) pid, MemorySegment.NULL, WNOHANG);
  }

  @SuppressWarnings("restricted")
  private static MethodHandle link(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
  }

  private static int call(MethodHandle function, Object... arguments) {
    try {
      return (int) function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library", e);
    }
  }
}
