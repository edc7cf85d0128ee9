/// Access control: users, API keys, roles and namespaces, and the calls that change them.
///
/// Read [io.querator.access.AccessBook] first, which holds all records in memory, and then
/// [io.querator.access.Rights]. A call that changes records is evaluated without I/O, from the book
/// and the request, as in `KeyCalls`. [io.querator.access.AccessData] stores the result and applies
/// the changes of other nodes.
@NullMarked
package io.querator.access;

import org.jspecify.annotations.NullMarked;
