package io.querator.node.peer;

import io.querator.cluster.WireNumbers;
import io.querator.node.peer.message.Wire;
import io.querator.queue.model.BlockedJoins;
import io.querator.queue.model.SuspendedCounts;
import io.querator.queue.model.SuspendedStats;
import io.querator.service.join.JoinAddress;
import io.querator.service.join.PartSearch;
import io.querator.service.join.PartState;
import io.querator.service.join.SeenPart;
import java.util.List;

/// Converts what nodes exchange about joins to and from the messages of `peer.proto`.
final class JoinCodec {
  private static final WireNumbers<PartSearch.Scope> SCOPES =
      new WireNumbers<>(
          PartSearch.Scope.class,
          scope ->
              switch (scope) {
                case ITEMS -> 0;
                case OUTGOING -> 1;
                case DEAD_LETTERS -> 2;
                case PARENTS -> 3;
                case KEPT -> 4;
              });

  private JoinCodec() {}

  static Wire.FindParts.Builder message(PartSearch search) {
    return Wire.FindParts.newBuilder()
        .setScope(SCOPES.of(search.scope()))
        .addAllJoins(search.joins().stream().map(JoinCodec::message).toList())
        .setSince(search.since())
        .setRowsMax(search.rowsMax());
  }

  static Wire.FoundParts message(PartSearch.Found found) {
    return Wire.FoundParts.newBuilder()
        .addAllParts(found.parts().stream().map(JoinCodec::message).toList())
        .setComplete(found.complete())
        .build();
  }

  private static Wire.JoinAddress message(JoinAddress join) {
    return Wire.JoinAddress.newBuilder()
        .setPartition(QueueCodec.message(join.queue(), join.partition()))
        .setPosition(join.position())
        .build();
  }

  private static Wire.SeenPart message(SeenPart part) {
    Wire.SeenPart.Builder message = Wire.SeenPart.newBuilder();
    if (part.parent() != null) {
      message.setParent(message(part.parent()));
    }
    return message
        .setNumber(part.number())
        .setOrigin(part.origin())
        .setState(part.state().text())
        .setQueue(part.place().queue())
        .setTenant(part.place().tenant())
        .setGroup(part.place().group())
        .setSince(part.since())
        .setUntil(part.until())
        .setAttempts(part.attempts().count())
        .setClient(part.attempts().client())
        .setProgress(part.attempts().progress())
        .setError(part.trouble().error())
        .setReason(part.trouble().reason())
        .setDeadQueue(part.trouble().deadQueue())
        .setParts(part.parts())
        .setBlocked(part.blocked())
        .build();
  }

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

  static PartSearch search(Wire.FindParts message) {
    return new PartSearch(
        SCOPES.constant(message.getScope(), PartSearch.Scope.ITEMS),
        message.getJoinsList().stream().map(JoinCodec::address).toList(),
        message.getSince(),
        message.getRowsMax());
  }

  static PartSearch.Found found(Wire.FoundParts message) {
    return new PartSearch.Found(
        message.getPartsList().stream().map(JoinCodec::part).toList(), message.getComplete());
  }

  private static JoinAddress address(Wire.JoinAddress message) {
    return new JoinAddress(
        message.getPartition().getQueue(),
        QueueCodec.key(message.getPartition()),
        message.getPosition());
  }

  private static SeenPart part(Wire.SeenPart message) {
    return new SeenPart(
        message.hasParent() ? address(message.getParent()) : null,
        message.getNumber(),
        message.getOrigin(),
        PartState.of(message.getState()).orElse(PartState.UNKNOWN),
        new SeenPart.Place(message.getQueue(), message.getTenant(), message.getGroup()),
        message.getSince(),
        message.getUntil(),
        new SeenPart.Attempts(message.getAttempts(), message.getClient(), message.getProgress()),
        new SeenPart.Trouble(message.getError(), message.getReason(), message.getDeadQueue()),
        message.getParts(),
        message.getBlocked());
  }
}
