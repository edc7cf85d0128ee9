/// The calls that a worker makes. HTTP, TLS, retries and routing are in [io.querator.client]. This
/// package is not part of the API.
///
/// # Classes
///
/// - The calls of a worker: `QueueCalls`, `Queues`
/// - How to react to a failed call: `Failures`
@NullMarked
package io.querator.client.internal.transport;

import org.jspecify.annotations.NullMarked;
