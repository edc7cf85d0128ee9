/// The interface through which nodes send messages to each other.
@NullMarked
package io.querator.cluster.link;

import org.jspecify.annotations.NullMarked;
