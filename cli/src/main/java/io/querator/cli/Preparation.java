package io.querator.cli;

import io.querator.cli.connection.Connection;
import io.querator.client.message.QueratorProto;

/// Sets up on a second processor what most commands will need, while the first one parses their
/// arguments. Nothing waits for it: whichever thread comes first does the work.
public final class Preparation {
  private Preparation() {}

  public static void start() {
    Thread.ofPlatform().daemon().name("preparation").start(Preparation::run);
  }

  private static void run() {
    // For messages with a map, and for JSON.
    var _ = QueratorProto.getDescriptor();
    Connection.rehearse();
  }
}
