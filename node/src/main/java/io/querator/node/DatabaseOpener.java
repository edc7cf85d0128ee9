package io.querator.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.querator.storage.database.Database;
import io.querator.storage.database.DatabaseSettings;

/// How a [Node] opens its storages. Only tests use anything other than [Database#open].
@FunctionalInterface
public interface DatabaseOpener {
  Database open(DatabaseSettings settings, MeterRegistry meters);
}
