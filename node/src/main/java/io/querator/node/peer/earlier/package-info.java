/// Previous release: its nodes send queue messages in this form to a node that their ownership
/// table does not list, and expect the answer in the same form. This node only answers them.
@NullMarked
package io.querator.node.peer.earlier;

import org.jspecify.annotations.NullMarked;
