/// The life cycle of a job. Read [JobPhase][io.querator.storage.job.JobPhase] first, and then
/// [JobRules][io.querator.storage.job.JobRules].
///
/// Everything here is a pure function of stored rows. It is in this module because the partition
/// loop, the API and the commands all use it. May use `storage.item` only.
@NullMarked
package io.querator.storage.job;

import org.jspecify.annotations.NullMarked;
