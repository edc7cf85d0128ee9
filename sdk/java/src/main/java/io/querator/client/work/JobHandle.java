package io.querator.client.work;

import io.querator.client.internal.base.TaskRules;

/// A reference to a job, which a step can return and store.
///
/// Only [io.querator.client.task.Job] implements this. A stored handle is restored through a
/// constructor that takes the client, the address, the class of the result, the expected kind and
/// the [TaskRules].
public interface JobHandle {
  /// Returns what identifies the job, without contacting a node.
  Address address();

  /// Returns the kind that the job with the alias must have, or an empty string for any kind.
  default String expectedKind() {
    return "";
  }

  /// @param id empty if the job is identified by its alias
  /// @param alias empty if the job is identified by its id
  /// @param result the name of the class of the job's result, or empty if it is unknown
  record Address(String queue, String id, String alias, String result) {}
}
