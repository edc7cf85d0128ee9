/// What a worker does for the typed tasks of [io.querator.client.task]. This package is not part of
/// the API.
///
/// # Classes
///
/// - Cancels the parts of a failed job: `FailedParts`
/// - Runs the declarations of a worker before its first lease: `PendingDeclarations`
@NullMarked
package io.querator.client.internal.tasks;

import org.jspecify.annotations.NullMarked;
