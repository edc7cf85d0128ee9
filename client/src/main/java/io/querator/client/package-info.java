/// The Java client of the HTTP API, and what client and server share: messages, calls, codes and
/// limits.
///
/// Read [QueratorClient][io.querator.client.QueratorClient] first to use the API,
/// [Call][io.querator.client.Call] to serve it. The messages of [io.querator.client.message] are
/// generated from `querator.proto`. Any thread may use a client; the threads that it has itself end
/// when it is closed. May use the JDK and Protobuf, and no other module. Most programs want
/// [io.querator.client.work], which is built on it.
///
/// The headings below are folders of the Python and TypeScript SDKs.
///
/// # Base
///
/// - Errors: `QueratorException`, `Outcome`, `RefusalCode`, `ReplyCode`
/// - Durations: `GoDuration`, `InvalidDurationException`
/// - The API's calls, limits and permissions: `Call`, `BodyLimit`, `Limits`, `Permission`
/// - Texts and warnings: `Text`, `Nearest`, `Warnings`
/// - Trace context: `TraceParent`
///
/// # Transport
///
/// - Sends one request through [io.querator.client.http], or within the process: `HttpTransport`,
///   `Attempt`, `LocalCalls`
/// - Retries and failover: `Dispatcher`, `Backoff`, `Deadline`, `Endpoints`
/// - Routes a call to its partition's owner: `Owners`, `Placement`
/// - Idempotency keys: `NextKeys`
/// - Settings and credentials: `ClientSettings`, `ApiKey`, `AwsAccessKeyId`
/// - TLS: `TlsFiles`, `TlsContent`, `ReloadingTls`, `Pkcs8`
///
/// # Client
///
/// - The API calls: `QueratorClient`
/// - Declares queues: `QueueDeclaration`
/// - Message ids of the SQS API: `MessageId`
@NullMarked
package io.querator.client;

import org.jspecify.annotations.NullMarked;
