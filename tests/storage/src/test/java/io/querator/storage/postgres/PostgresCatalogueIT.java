package io.querator.storage.postgres;

import io.querator.storage.CatalogueContract;
import io.querator.storage.TestPostgres;
import io.querator.storage.catalog.Catalogue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PostgresCatalogueIT extends CatalogueContract {
  private PostgresPartitionStore store;

  @BeforeAll
  void open() {
    store = PostgresPartitionStore.open(TestStores.settings(TestPostgres.database()), null);
  }

  @AfterAll
  void close() {
    store.close();
  }

  @Override
  protected Catalogue catalogue() {
    return store.catalogue();
  }
}
