package io.querator.service.finding;

import java.time.Duration;
import java.util.stream.Collectors;

/// A current problem that a node reports to operators through [Findings].
///
/// The texts are shown to anyone who may see the cluster's health, so they must not contain secrets
/// or payloads. Overlong texts are cut.
///
/// @param kind a permanent name for programs, such as `partition_failing`
/// @param critical whether work fails or is at risk now, in which case `querator doctor` fails
/// @param cause what is wrong, in whole sentences
/// @param remedy what the operator should do, in whole sentences
/// @param storage the name of the affected storage, or empty
/// @param queue the name of the affected queue, or empty
/// @param partition the index of the affected partition, or [#NO_PARTITION]
/// @param age how long the problem has lasted, or zero if that is not known
public record Finding(
    String kind,
    boolean critical,
    String cause,
    String remedy,
    String storage,
    String queue,
    int partition,
    Duration age) {
  public static final int NO_PARTITION = -1;

  private static final int TEXT_LENGTH_MAX = 1_000;

  public Finding {
    cause = cut(sentence(cause));
    remedy = cut(remedy);
  }

  public static Finding critical(String kind, String cause, String remedy) {
    return new Finding(kind, true, cause, remedy, "", "", NO_PARTITION, Duration.ZERO);
  }

  public static Finding warning(String kind, String cause, String remedy) {
    return new Finding(kind, false, cause, remedy, "", "", NO_PARTITION, Duration.ZERO);
  }

  public Finding inStorage(String name) {
    return new Finding(kind, critical, cause, remedy, name, queue, partition, age);
  }

  public Finding inQueue(String name) {
    return inPartition(name, NO_PARTITION);
  }

  public Finding inPartition(String queueName, int index) {
    return new Finding(kind, critical, cause, remedy, storage, queueName, index, age);
  }

  public Finding lasting(Duration time) {
    return new Finding(kind, critical, cause, remedy, storage, queue, partition, time);
  }

  /// A cause often ends with a database's error, which may have several lines and no full stop.
  private static String sentence(String text) {
    String line = text.lines().map(String::strip).collect(Collectors.joining(" "));
    return line.endsWith(".") || line.endsWith("?") || line.endsWith("…") ? line : line + ".";
  }

  private static String cut(String text) {
    return text.codePointCount(0, text.length()) <= TEXT_LENGTH_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_LENGTH_MAX - 1)) + "…";
  }
}
