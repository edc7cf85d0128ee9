/// Turns items into signed HTTP requests, and interprets the responses. Nodes use it for push
/// delivery, and the command line for `querator forward`.
///
/// Start with [io.querator.webhook.Webhook]. All types are immutable.
@NullMarked
package io.querator.webhook;

import org.jspecify.annotations.NullMarked;
