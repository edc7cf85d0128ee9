/// What has to know all groups of calls: [Wiring] creates their handlers, and [FeatureGate] lists
/// the release that each needs. No other package of this module may use this one.
@NullMarked
package io.querator.api.wiring;

import org.jspecify.annotations.NullMarked;
