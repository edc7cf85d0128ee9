/// What a node needs in order to join its cluster and to reach the other nodes.
///
/// Read [Membership] first.
@NullMarked
package io.querator.service.member;

import org.jspecify.annotations.NullMarked;
