/// Typed tasks and job handles, as a thin layer over the package `work`.
///
/// Start with [Task][io.querator.client.task.Task]. This package owns no state of a worker, and
/// uses only the public API of the client.
@NullMarked
package io.querator.client.task;

import org.jspecify.annotations.NullMarked;
