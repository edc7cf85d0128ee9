/// Turns items into signed HTTP requests, and interprets the responses. Nodes use it for push
/// delivery, and the command line for `querator forward`.
///
/// Applications need only [io.querator.client.push.WebhookSecret]. To read the code, start with
/// [io.querator.client.push.Webhook]. All types are immutable.
@NullMarked
package io.querator.client.push;

import org.jspecify.annotations.NullMarked;
