/// Generates the tables of `docs/reference`. Read [GeneratedBlocks] first.
@NullMarked
package io.querator.node.reference;

import org.jspecify.annotations.NullMarked;
