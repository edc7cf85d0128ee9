package io.querator.cli.spawn;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// The two POSIX calls for which Java has no equivalent. Neither blocks. Thread-safe.
final class Libc {
  private static final MethodHandle POLL = link("poll", ADDRESS, JAVA_LONG, JAVA_INT);
  private static final MethodHandle WAITPID = link("waitpid", JAVA_INT, ADDRESS, JAVA_INT);

  private static final int STDOUT = 1;
  private static final int WNOHANG = 1;
  private static final short POLLOUT = 4;
  private static final short POLLERR = 8;
  private static final short POLLHUP = 16;

  private Libc() {}

  /// Whether stdout is a pipe or socket whose other end is closed. Java could only find that out by
  /// writing to it.
  static boolean isStdoutClosed() {
    try (Arena memory = Arena.ofConfined()) {
      // struct pollfd {int fd; short events; short revents;}
      MemorySegment entry = memory.allocateFrom(JAVA_INT, STDOUT, 0);
      entry.set(JAVA_SHORT, 4, POLLOUT);
      call(POLL, entry, 1L, 0);
      return (entry.get(JAVA_SHORT, 6) & (POLLERR | POLLHUP)) != 0;
    }
  }

  /// Collects the exit status of a child. Does nothing if the child still runs, or is already gone.
  static void reap(long pid) {
    call(WAITPID, (int) pid, MemorySegment.NULL, WNOHANG);
  }

  @SuppressWarnings("restricted")
  private static MethodHandle link(String name, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
  }

  private static void call(MethodHandle function, Object... arguments) {
    try {
      function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library", e);
    }
  }
}
