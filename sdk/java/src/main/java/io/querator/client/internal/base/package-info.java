/// What the other packages use: errors, logging, durations, and the outcomes of a handler. This
/// package is not part of the API.
///
/// # Classes
///
/// - The outcome of an attempt, and its result, follow-ups or parts: `Endings`, `Outputs`
/// - Failures and unfinished work that a handler has returned or dropped: `ReturnedValues`,
///   `DroppedWork`
/// - The texts of errors, and plain data about them: `Throwables`, `MaskedErrors`, `ErrorFacts`
/// - The options for storing values and errors: `TaskRules`
/// - Logs, spans and metrics: `Log`, `Telemetry`, `TraceHeaders`
/// - Times and ranges: `Timestamps`, `Ranges`
@NullMarked
package io.querator.client.internal.base;

import org.jspecify.annotations.NullMarked;
