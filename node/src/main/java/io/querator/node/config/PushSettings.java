package io.querator.node.config;

import io.querator.api.push.AllowedAddresses;
import io.querator.api.push.DirectHosts;
import io.querator.client.http.HttpProxy;
import io.querator.storage.setting.ByteSize;
import io.querator.storage.setting.Range;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The limits of push delivery on this node. `querator.example.yaml` describes each setting.
public record PushSettings(
    String allow,
    @Nullable String deny,
    @Nullable Secret proxy,
    boolean proxyResolves,
    @Nullable String noProxy,
    @Nullable Path tlsAuthority,
    @Range(min = "1", max = "100_000") int requestsMax,
    @Range(min = "1MiB", max = "1TiB") @Nullable ByteSize memory) {
  private static final long RESERVE_BYTES_MAX = 64 << 20;

  static final PushSettings DEFAULT =
      new PushSettings("public", null, null, false, null, null, 2_000, null);

  public PushSettings {
    check("allow", () -> AllowedAddresses.parse(allow));
    check("deny", () -> AllowedAddresses.NONE.denying(deny));
    check("noProxy", () -> DirectHosts.parse(noProxy));
    if (proxy != null) {
      check("proxy", () -> HttpProxy.parse(proxy.reveal(), proxyResolves));
    } else if (proxyResolves) {
      throw new SettingException("proxyResolves", "needs push.proxy");
    }
  }

  private static void check(String setting, Runnable parser) {
    try {
      parser.run();
    } catch (IllegalArgumentException e) {
      throw new SettingException(setting, String.valueOf(e.getMessage()));
    }
  }

  /// The memory that any queue may fill. By default, this and the reserve are an eighth of the
  /// heap.
  public long memoryBytes(long heapBytes) {
    return memory == null ? heapBytes / 8 - reserveBytes(heapBytes) : memory.bytes();
  }

  /// The further memory for small items and for the first item of each queue.
  public long reserveBytes(long heapBytes) {
    long bytes = Math.min(heapBytes / 12, RESERVE_BYTES_MAX);
    return memory == null ? bytes : Math.min(bytes, 2 * memory.bytes());
  }
}
