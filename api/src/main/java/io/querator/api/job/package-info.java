/// Routes the calls that name a job without holding its lease. Read [JobRoutes] first.
@NullMarked
package io.querator.api.job;

import org.jspecify.annotations.NullMarked;
