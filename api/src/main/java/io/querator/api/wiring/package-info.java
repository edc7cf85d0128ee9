/// [Wiring] creates the handlers of all groups of calls. No other package of this module may use
/// this one.
@NullMarked
package io.querator.api.wiring;

import org.jspecify.annotations.NullMarked;
