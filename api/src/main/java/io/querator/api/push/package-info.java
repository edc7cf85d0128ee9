/// The settings of push delivery: `push.put` and `push.delete`, the addresses that a node may call,
/// and the checks of items. The requests themselves are sent by `connectors.webhook`, which reaches
/// its queues through [io.querator.api.push.PushedQueue].
///
/// Start with [io.querator.api.push.PushHandlers].
@NullMarked
package io.querator.api.push;

import org.jspecify.annotations.NullMarked;
