/// The address and the headers of an HTTP request, which a node checks before it accepts the
/// settings of push delivery. This package may change in any release.
@NullMarked
package io.querator.client.http;

import org.jspecify.annotations.NullMarked;
