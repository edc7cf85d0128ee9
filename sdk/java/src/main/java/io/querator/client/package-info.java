/// The Java client of the HTTP API, with the API's calls, limits and error codes.
///
/// Read [QueratorClient][io.querator.client.QueratorClient] first. Any thread may use a client; the
/// threads that it has itself end when it is closed. Most programs want [io.querator.client.work],
/// which is built on it. The source of [Call][io.querator.client.Call], and of the other classes
/// that the server uses too, is in the module `protocol`.
///
/// The headings below are folders of the Python and TypeScript SDKs.
///
/// # Base
///
/// - Errors and warnings: `QueratorException`, `Warnings`
/// - Trace context: `TraceParent`
///
/// # Transport
///
/// - Sends one request through [io.querator.client.http], or within the process: `HttpTransport`,
///   `Attempt`, `LocalCalls`
/// - Retries and failover: `Dispatcher`, `Backoff`, `Deadline`, `Endpoints`
/// - Routes a call to its partition's owner: `Owners`
/// - Idempotency keys: `NextKeys`
/// - Settings and credentials: `ClientSettings`, `ApiKey`
/// - TLS: `TlsFiles`, `TlsContent`, `ReloadingTls`, `Pkcs8`
///
/// # Client
///
/// - The API calls: `QueratorClient`
@NullMarked
package io.querator.client;

import org.jspecify.annotations.NullMarked;
