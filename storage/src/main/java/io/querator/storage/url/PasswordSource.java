package io.querator.storage.url;

import org.jspecify.annotations.Nullable;

/// Supplies a database password that may change while the node runs. Thread-safe.
@FunctionalInterface
public interface PasswordSource {

  /// Returns the password for a login that starts now, or null to use the password in the URL. It
  /// may read a file.
  @Nullable String current();
}
