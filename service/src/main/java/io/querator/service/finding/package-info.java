/// Problems that any component reports to operators. Thread-safe.
///
/// Read [Findings] first.
@NullMarked
package io.querator.service.finding;

import org.jspecify.annotations.NullMarked;
