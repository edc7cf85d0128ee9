/// `queues.plan`, the dry run of a series of put calls. Start at [PlanHandler]. The rules are in
/// the packages of those calls, each of which registers a [Planner].
@NullMarked
package io.querator.api.plan;

import org.jspecify.annotations.NullMarked;
