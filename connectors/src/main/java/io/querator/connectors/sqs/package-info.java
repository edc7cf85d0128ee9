/// Speaks the Amazon SQS protocol, in its JSON and its Query form, by translating each request into
/// native calls.
///
/// Start with [io.querator.connectors.sqs.SqsAdapter], and find an action's code in `Actions`. The
/// package has no threads, no state and no queue logic. It reaches queues only through `api`.
@NullMarked
package io.querator.connectors.sqs;

import org.jspecify.annotations.NullMarked;
