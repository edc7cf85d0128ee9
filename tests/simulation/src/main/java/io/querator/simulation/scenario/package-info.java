/// What happens in a simulated run, and what is checked. Start reading at [SeedMain].
@NullMarked
package io.querator.simulation.scenario;

import org.jspecify.annotations.NullMarked;
