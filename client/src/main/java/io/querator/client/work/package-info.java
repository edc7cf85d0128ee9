/// The high-level API for producing and processing items.
///
/// Users start with [Worker][io.querator.client.work.Worker] and
/// [Producer][io.querator.client.work.Producer], whose threads end when they are closed.
/// Maintainers start with `WorkLoop`, whose thread owns all state of a worker. This package may use
/// the client and OpenTelemetry's API, and only `Json` and `JsonFields` may use Jackson.
@NullMarked
package io.querator.client.work;

import org.jspecify.annotations.NullMarked;
