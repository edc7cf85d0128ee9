/// Runs nodes as child processes, and measures them.
///
/// Start reading at [ChildNode]. Each node has a thread that reads its output.
@NullMarked
package io.querator.cli.process;

import org.jspecify.annotations.NullMarked;
