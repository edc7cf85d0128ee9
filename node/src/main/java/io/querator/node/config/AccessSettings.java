package io.querator.node.config;

import io.querator.access.KeyText;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Who may call the node.
///
/// @param mode defaults to `keys` if there is an admin key. Otherwise it must be chosen, unless the
///   node listens only on loopback
/// @param adminKey an API key with all permissions, which does not appear in key listings
/// @param adminKeyFile a file with one admin key per line, which is reloaded when it changes
/// @param hosts additional host names of this node, and of web sites whose pages may call it
/// @param metricsNeedKey whether metrics are shown only to callers with `system.metrics`
/// @param metricsKey a key that reads the metrics, and nothing else
/// @param scopedKeysReachSystem whether a key that is scoped to a namespace works in `_system`, too
public record AccessSettings(
    @Nullable AccessMode mode,
    @Nullable Secret adminKey,
    @Nullable Path adminKeyFile,
    @Nullable HostNames hosts,
    boolean metricsNeedKey,
    @Nullable Secret metricsKey,
    boolean scopedKeysReachSystem) {
  static final AccessSettings DEFAULT =
      new AccessSettings(null, null, null, null, true, null, false);

  public AccessSettings {
    adminKey = checkedKey("adminKey", adminKey);
    metricsKey = checkedKey("metricsKey", metricsKey);
    if (adminKey != null && adminKeyFile != null) {
      throw new SettingException(
          "adminKeyFile", "give either admin-key or admin-key-file, not both");
    }
    if (mode == AccessMode.PRIVATE && (adminKey != null || adminKeyFile != null)) {
      throw new SettingException(
          "mode", "private would not ask for the admin key; choose keys, or remove the admin key");
    }
  }

  private static @Nullable Secret checkedKey(String setting, @Nullable Secret given) {
    if (given == null) {
      return null;
    }
    // A variable that was filled from a secret file often ends with a line break.
    String key = given.reveal().strip();
    if (!KeyText.isKey(key)) {
      throw new SettingException(setting, KeyText.FORM_TEXT);
    }
    return new Secret(key);
  }

  /// Returns the names in `hosts`, or an empty list.
  public List<String> names() {
    return hosts == null ? List.of() : hosts.names();
  }

  public boolean hasAdminKey() {
    return adminKey != null || adminKeyFile != null;
  }

  /// Whether callers need keys.
  public boolean keysNeeded() {
    return mode == null ? hasAdminKey() : mode == AccessMode.KEYS;
  }
}
