/// `./querator simulate`, which runs each seed in a JVM of its own. Start reading at [Main].
@NullMarked
package io.querator.simulation;

import org.jspecify.annotations.NullMarked;
