/// Converts payloads, results and other values to and from JSON, and checks them. Only the classes
/// named Json… may use Jackson. This package is not part of the API.
///
/// # Classes
///
/// - Checks that a payload or another value will arrive as it was sent: `ValueChange`,
///   `ValueComparison`, `PlainRecords`
/// - Decodes a payload that has arrived, and checks it against the handler's type: `Payloads`
/// - Checks that a class can hold a payload: `JsonTypes`
/// - Finds unknown and missing fields: `JsonFields`
/// - Reads and writes JSON: `Json`, `JsonValues`, `JsonFlags`, `JsonShapes`, `JsonSeries`
/// - The handles of jobs inside stored values: `StoredHandles`
@NullMarked
package io.querator.client.internal.values;

import org.jspecify.annotations.NullMarked;
