/// Batches and checks the items of producers, and writes the options of outbox rows. This package
/// is not part of the API.
///
/// # Classes
///
/// - Batches the items of many callers: `GatheringProducer`, `LongLists`, `SendBuffer`,
///   `PendingSend`, `ProduceCalls`
/// - The limits that a node would apply to a produce: `ProduceChecks`
/// - The options of an outbox row: `OutboxOptions`
@NullMarked
package io.querator.client.internal.client;

import org.jspecify.annotations.NullMarked;
