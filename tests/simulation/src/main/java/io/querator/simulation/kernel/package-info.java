/// The scheduler and the clock. In the JVM of a seed, this package becomes a part of the module
/// `java.base`, so it must use nothing else.
@NullMarked
package io.querator.simulation.kernel;

import org.jspecify.annotations.NullMarked;
