/// Finds the open parts of joins, and watches for joins that cannot make progress. All reads happen
/// outside the partition loop. Start with [io.querator.service.join.JoinSurvey].
@NullMarked
package io.querator.service.join;

import org.jspecify.annotations.NullMarked;
