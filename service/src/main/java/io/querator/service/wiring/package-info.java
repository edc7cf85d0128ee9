/// Creates, connects, starts and stops the components of all other packages. Only the code that
/// wires a node imports this package.
///
/// Read [NodeService].
@NullMarked
package io.querator.service.wiring;

import org.jspecify.annotations.NullMarked;
