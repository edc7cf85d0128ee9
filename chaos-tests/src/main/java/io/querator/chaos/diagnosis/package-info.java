/// Records what `querator doctor` and the paging metric report during an outage and after a repair.
///
/// Start reading at [Examiner].
@NullMarked
package io.querator.chaos.diagnosis;

import org.jspecify.annotations.NullMarked;
