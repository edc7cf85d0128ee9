/// What this release has added to the API, so that a request never reaches a node that would ignore
/// a part of it.
@NullMarked
package io.querator.client.release;

import org.jspecify.annotations.NullMarked;
