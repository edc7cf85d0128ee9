package io.querator.client.work;

import org.jspecify.annotations.Nullable;

/// Plain data about the error behind a [Reject], which is the same in every replay. It never has
/// the request or any headers.
///
/// @param type the simple name of the exception's class
/// @param message the exception's message, without the passwords and queries of URLs
/// @param status the HTTP status of the exception or of one of its causes
/// @param code an SQLSTATE or another error code of the exception or of one of its causes
/// @param body the first 16 KiB of the response, only with [Worker.Builder#failureBody()] or the
///   task's option of that name
public record StepFailure(
    String type,
    String message,
    @Nullable Integer status,
    @Nullable String code,
    @Nullable String body) {}
