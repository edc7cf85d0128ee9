/// The part of a run that uses results, follow-ups, joins and subscriptions.
///
/// [Programs] has the handlers, and [WorkflowWorkload] runs them.
@NullMarked
package io.querator.chaos.workflow;

import org.jspecify.annotations.NullMarked;
