/// The HTTP/1.1 client under [QueratorClient][io.querator.client.QueratorClient] and the command
/// line. It is public only so that they can share it, and it may change in any release.
///
/// Read [HttpSender][io.querator.client.http.HttpSender] first. A request is written, and its
/// response is read, on the caller's thread. May use only the JDK and Apache HttpCore.
@NullMarked
package io.querator.client.http;

import org.jspecify.annotations.NullMarked;
