package io.querator.storage.item;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.querator.storage.StorageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/// Records to which queue a split has sent each of its parts.
///
/// @param join the [ItemChain.Split#join] of the split. On MySQL, this record has outlived its
///   split if the next split was stored without targets
/// @param anchors the [ItemChain.Send#anchor] of each queue, or empty if the queues are not known
/// @param order one byte for each part, which is an index into `anchors`, compressed with zlib and
///   encoded in base64. Empty unless there are several queues
@JsonInclude(JsonInclude.Include.ALWAYS)
public record PartTargets(long join, List<Long> anchors, String order) {
  public static final PartTargets UNKNOWN = new PartTargets(0, List.of(), "");

  private static final int QUEUES_MAX = 256;

  public PartTargets {
    anchors = List.copyOf(anchors);
  }

  /// @param parts the anchor of each part's queue
  public static PartTargets of(long join, List<Long> parts) {
    List<Long> anchors = parts.stream().distinct().toList();
    if (anchors.size() > QUEUES_MAX) {
      return UNKNOWN;
    }
    if (anchors.size() <= 1) {
      return new PartTargets(join, anchors, "");
    }
    byte[] indexes = new byte[parts.size()];
    for (int part = 0; part < indexes.length; part++) {
      indexes[part] = (byte) anchors.indexOf(parts.get(part));
    }
    byte[] compressed = readAll(new DeflaterInputStream(new ByteArrayInputStream(indexes)));
    return new PartTargets(join, anchors, Base64.getEncoder().encodeToString(compressed));
  }

  /// Returns the anchor of each of the `total` parts, or an empty list if they are not known.
  public List<Long> ofParts(int total) {
    if (order.isEmpty()) {
      return anchors.isEmpty() ? List.of() : Collections.nCopies(total, anchors.getFirst());
    }
    byte[] indexes =
        readAll(
            new InflaterInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(order))));
    return IntStream.range(0, total)
        .mapToObj(part -> anchors.get(Byte.toUnsignedInt(indexes[part])))
        .toList();
  }

  private static byte[] readAll(InputStream stream) {
    try (stream) {
      return stream.readAllBytes();
    } catch (IOException e) {
      throw new StorageException.Corrupt("the queues of a split's parts cannot be decoded", e);
    }
  }
}
