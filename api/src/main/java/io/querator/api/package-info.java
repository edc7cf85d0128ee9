/// The entry point for all calls, and what surrounds a call: its context, its permissions and its
/// error messages. The handlers are in the packages below, one for each group of calls.
///
/// Read [Api] first, and then [io.querator.api.wiring.Wiring]. Handlers run on the threads of their
/// callers.
@NullMarked
package io.querator.api;

import org.jspecify.annotations.NullMarked;
