/// The URLs, formats, headers and secrets that the API accepts for push delivery.
///
/// Applications need only [io.querator.client.push.WebhookSecret]. All types are immutable.
@NullMarked
package io.querator.client.push;

import org.jspecify.annotations.NullMarked;
