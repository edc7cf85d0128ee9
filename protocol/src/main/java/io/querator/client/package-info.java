/// What the server and its clients share: the API's calls, limits, permissions and error codes.
///
/// Start with [Call][io.querator.client.Call]. The messages of [io.querator.client.message] are
/// generated from `querator.proto`. The Java SDK adds its own classes to this package. Those here
/// may use only the JDK and Protobuf.
@NullMarked
package io.querator.client;

import org.jspecify.annotations.NullMarked;
