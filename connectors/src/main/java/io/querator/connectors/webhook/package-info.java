/// Push delivery: consumes queues inside a node, and POSTs their items to URLs. It also accepts
/// CloudEvents as items.
///
/// Start with [io.querator.connectors.webhook.Pushers], which runs one `Pusher` for each queue. A
/// pusher is the SDK's worker on virtual threads, whose calls go through `Api.call`.
@NullMarked
package io.querator.connectors.webhook;

import org.jspecify.annotations.NullMarked;
