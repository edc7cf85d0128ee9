/// Starts the nodes and workers of a run. The simulation replaces these processes with its own.
///
/// Start reading at [Processes].
@NullMarked
package io.querator.chaos.process;

import org.jspecify.annotations.NullMarked;
