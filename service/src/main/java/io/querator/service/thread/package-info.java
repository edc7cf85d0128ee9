/// The threads and the timing that the other packages share.
///
/// Read [ServiceThread] first.
@NullMarked
package io.querator.service.thread;

import org.jspecify.annotations.NullMarked;
