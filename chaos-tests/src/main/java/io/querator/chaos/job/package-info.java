/// Jobs that are cancelled and redriven, and sagas with checkpoints and signals. Start with
/// [io.querator.chaos.job.CancelWorkload] or [io.querator.chaos.job.SagaWorkload].
@NullMarked
package io.querator.chaos.job;

import org.jspecify.annotations.NullMarked;
