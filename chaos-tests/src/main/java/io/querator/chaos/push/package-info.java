/// The part of a run in which the cluster pushes items to a web server of the run.
@NullMarked
package io.querator.chaos.push;

import org.jspecify.annotations.NullMarked;
