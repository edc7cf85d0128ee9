/// Lists, reads and clears items by reading the storage outside the partition loop.
///
/// Read [ItemReader] first.
@NullMarked
package io.querator.service.browse;

import org.jspecify.annotations.NullMarked;
