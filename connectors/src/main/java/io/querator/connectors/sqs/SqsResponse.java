package io.querator.connectors.sqs;

import java.util.Map;

/// The HTTP response to an SQS call.
///
/// @param headers the headers other than `Content-Type`
// Instances are never compared.
@SuppressWarnings("ArrayRecordComponent")
public record SqsResponse(
    int status, String contentType, byte[] body, Map<String, String> headers) {}
