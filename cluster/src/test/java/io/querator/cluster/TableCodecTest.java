package io.querator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.PartitionKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TableCodecTest {
  /// A table as nodes of every release store it in snapshots and send it to each other.
  private static final String WRITTEN =
      """
      514f574e01000001c7cea67604
      0000000000000001 0000000000000014 000000000000012c 0000000000000fa0
      01 0000000000000001 0000000000000002
      00000002
      000161 0000000000000001 0000000000000002 000d31302e302e302e313a32333139
      000d31302e302e302e313a32333330 01 0000000000000005 00000001 0003312e30
      0000000000000006 0000000000000007
      000162 0000000000000003 0000000000000004 000d31302e302e302e323a32333139
      000d31302e302e302e323a32333330 00 0000000000000008 00000001 0003312e30
      0000000000000009 000000000000000a
      00000002
      0000000000000007 000000000000000b 02 01000161 01 0000000000000001 0000000000000002
      000000000000000c 000000000000000d 00 000000000000000e
      fffffffffffffff8 000000000000000b 03 01000162 01 0000000000000003 0000000000000004
      000000000000000f 0000000000000010 01000161 0000000000000011
      00000000
      00000001 000162 0000000000000003 0000000000000004
      00000001 0000000000000005 0000000000000006
      0000000000000012
      00000001 000162 02 0000000000000013 0000000000000014 00000002 00000001 fffffffffffffff8
      0000000000000000
      """;

  private static final UUID ONE = new UUID(1, 2);
  private static final UUID TWO = new UUID(3, 4);
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final PartitionKey MOVING = new PartitionKey(-8);

  private static final TableCodec.Contents MEANT =
      new TableCodec.Contents(
          1,
          20,
          300,
          4000,
          ONE,
          List.of(
              new Member(A, ONE, "10.0.0.1:2319", "10.0.0.1:2330", true, 5, 1, "1.0", 6, 7),
              new Member(B, TWO, "10.0.0.2:2319", "10.0.0.2:2330", false, 8, 1, "1.0", 9, 10)),
          List.of(
              new Ownership(
                  new PartitionKey(7), 11, Ownership.State.SERVING, A, ONE, 12, 13, null, 14),
              new Ownership(MOVING, 11, Ownership.State.RELEASING, B, TWO, 15, 16, A, 17)),
          List.of(),
          List.of(Map.entry(B, TWO)),
          List.of(new UUID(5, 6)),
          18,
          List.of(new Failover(B, Failover.Cause.REFUSED, 19, 20, 2, List.of(MOVING), 0)));

  @Test
  void understandsNodesOfEarlierVersionsAndIsUnderstoodByThem() {
    byte[] written = HexFormat.of().parseHex(WRITTEN.replaceAll("\\s", ""));

    assertThat(TableCodec.decode(written)).isEqualTo(MEANT);
    assertThat(TableCodec.encode(MEANT)).isEqualTo(written);
  }
}
