package io.querator.node.api;

import io.querator.access.KeyText;
import io.querator.node.access.KeyRules;
import java.util.Optional;

/// Keys are needed, and this one may do everything.
final class AdminKey implements KeyRules {
  static final String TEXT = "qtr-admin-" + "0123456789".repeat(5);

  @Override
  public boolean needed() {
    return true;
  }

  @Override
  public boolean isAdmin(String hash) {
    return hash.equals(KeyText.hash(TEXT));
  }

  @Override
  public Optional<String> adminHash(String locator) {
    return Optional.of(KeyText.hash(TEXT)).filter(hash -> KeyText.locator(hash).equals(locator));
  }

  @Override
  public boolean scopedReachSystem() {
    return false;
  }
}
