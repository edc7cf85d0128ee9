package io.querator.storage.catalog;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// The settings that a queue needs to behave like an SQS queue. The maps are sorted by key.
///
/// @param dropExpired whether expired items are deleted instead of being dead-lettered
/// @param tags for the user's own purposes
/// @param sqs the SQS queue attributes that have no native setting. Only the SQS API reads them
public record QueueOptions(boolean dropExpired, Map<String, String> tags, Map<String, String> sqs) {
  public static final QueueOptions NONE = new QueueOptions(false, Map.of(), Map.of());

  public QueueOptions {
    tags = sorted(tags);
    sqs = sorted(sqs);
  }

  private static Map<String, String> sorted(Map<String, String> map) {
    return map.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(map));
  }
}
