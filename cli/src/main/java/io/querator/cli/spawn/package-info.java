/// Runs the programs of `querator work`, on the threads that ask for it. Begin with
/// [Spawner][io.querator.cli.spawn.Spawner]. This is the only package that calls native code.
@NullMarked
package io.querator.cli.spawn;

import org.jspecify.annotations.NullMarked;
