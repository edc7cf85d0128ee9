/// Checks whether having a table for each partition harms a server's replication or backups.
@NullMarked
package io.querator.storage.postgres.check;

import org.jspecify.annotations.NullMarked;
