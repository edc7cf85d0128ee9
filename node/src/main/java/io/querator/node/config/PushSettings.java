package io.querator.node.config;

import io.querator.api.push.AllowedAddresses;
import io.querator.storage.setting.ByteSize;
import io.querator.storage.setting.Range;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The limits of push delivery on this node. `querator.example.yaml` describes each setting.
public record PushSettings(
    String allow,
    @Nullable Path tlsAuthority,
    @Range(min = "1", max = "100_000") int requestsMax,
    @Range(min = "1MiB", max = "1TiB") @Nullable ByteSize memory) {
  static final PushSettings DEFAULT = new PushSettings("public", null, 2_000, null);

  public PushSettings {
    try {
      AllowedAddresses.parse(allow);
    } catch (IllegalArgumentException e) {
      throw new SettingException("allow", String.valueOf(e.getMessage()));
    }
  }

  public long memoryBytes(long heapBytes) {
    return memory == null ? heapBytes / 8 : memory.bytes();
  }
}
