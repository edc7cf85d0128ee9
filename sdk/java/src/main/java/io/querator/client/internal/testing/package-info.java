/// The simulated node behind [FakeNode][io.querator.client.work.FakeNode] and
/// [FakeQueue][io.querator.client.work.FakeQueue]. This package is not part of the API.
///
/// # Classes
///
/// - The calls and the state of the fakes: `FakeCalls`, `FakeQueueState`, `FakeItems`, `FakeJob`,
///   `FakeJobs`, `FakeCheckpoints`, `FakeFailureHandlers`, `FakeBatches`, `GivenPayload`
/// - Checks in a test that a handler is deterministic: `StraightRun`, `Replay`, `Probe`
@NullMarked
package io.querator.client.internal.testing;

import org.jspecify.annotations.NullMarked;
