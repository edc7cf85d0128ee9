/// Checks `tests/life-cycle.json` against a node and the Java fake. Start with `Trial`.
@NullMarked
package io.querator.node.lifecycle;

import org.jspecify.annotations.NullMarked;
