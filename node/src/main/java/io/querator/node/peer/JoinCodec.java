package io.querator.node.peer;

import io.querator.node.peer.message.Wire;
import io.querator.queue.suspend.BlockedJoins;
import io.querator.queue.suspend.SuspendedCounts;
import io.querator.queue.suspend.SuspendedStats;
import java.util.List;

/// Converts what nodes exchange about joins to and from the messages of `peer.proto`.
final class JoinCodec {
  private JoinCodec() {}

  static Wire.SuspendedStats message(SuspendedStats stats) {
    Wire.SuspendedStats.Builder message =
        Wire.SuspendedStats.newBuilder()
            .setParts(stats.counts().parts())
            .setSignal(stats.counts().signal())
            .setSleep(stats.counts().sleep())
            .setInGroups(stats.inGroups())
            .setBlockedJoins(stats.blocked().joins())
            .setBlockedSchedules(stats.blocked().schedules());
    for (BlockedJoins.Example one : stats.blocked().examples()) {
      message
          .addExamplesBuilder()
          .setOrigin(one.origin())
          .setObstacle(one.obstacle())
          .setParts(one.parts())
          .setSchedule(one.schedule());
    }
    return message.build();
  }

  static SuspendedStats stats(Wire.SuspendedStats message) {
    List<BlockedJoins.Example> examples =
        message.getExamplesList().stream()
            .map(one ->
                new BlockedJoins.Example(
                    one.getOrigin(), one.getObstacle(), one.getParts(), one.getSchedule()))
            .toList();
    return new SuspendedStats(
        new SuspendedCounts(message.getParts(), message.getSignal(), message.getSleep()),
        message.getInGroups(),
        new BlockedJoins(message.getBlockedJoins(), message.getBlockedSchedules(), examples));
  }
}
