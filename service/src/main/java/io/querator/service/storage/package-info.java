/// The configured databases, and the heartbeats that watch them and their clocks.
///
/// Read [Storages] first.
@NullMarked
package io.querator.service.storage;

import org.jspecify.annotations.NullMarked;
