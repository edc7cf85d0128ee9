/// The commands that inspect, cancel, signal, reschedule and repair a job, given its id or alias.
@NullMarked
package io.querator.cli.job;

import org.jspecify.annotations.NullMarked;
