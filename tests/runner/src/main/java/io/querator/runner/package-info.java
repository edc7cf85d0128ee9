/// The program behind `bin/test`. It selects tests, runs them with Maven, and prints one report.
///
/// Start with [Plan]. Everything runs on one thread. The classes use only the JDK, because
/// `bin/test` compiles them before Maven has downloaded anything.
@NullMarked
package io.querator.runner;

import org.jspecify.annotations.NullMarked;
