package io.querator.simulation.kernel;

import java.nio.channels.SocketChannel;

/// All identity hashes are equal in a simulation. Helidon registers each connection under that of
/// its channel, so a server that stops would close only one connection, and wait for the others.
///
/// This class has no static initializer, because the JDK may use it while it boots.
public final class Identity {
  private Identity() {}

  public static int identityHashCode(Object object) {
    return object instanceof SocketChannel ? object.hashCode() : System.identityHashCode(object);
  }
}
