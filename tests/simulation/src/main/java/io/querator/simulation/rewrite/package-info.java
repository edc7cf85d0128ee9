/// Makes the changed copies of classes with which a seed runs. Start reading at [Rules].
@NullMarked
package io.querator.simulation.rewrite;

import org.jspecify.annotations.NullMarked;
