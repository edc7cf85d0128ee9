package io.querator.storage.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.querator.storage.PartitionKey;
import io.querator.storage.item.AffinityKey;
import io.querator.storage.item.ItemFlow;
import io.querator.storage.item.Position;
import io.querator.storage.state.IdempotencyRecord.Delayed;
import io.querator.storage.state.checkpoint.CheckpointIndex;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The encodings that released versions have stored. None of the expected values may ever change.
final class StoredRecordsTest {
  private static final KeyHash HASH = new KeyHash(1, 2);
  private static final KeyHash REQUEST = new KeyHash(3, 4);

  private static KeyHash hex(String digits) {
    return KeyHash.of(HexFormat.of().parseHex(digits));
  }

  private static void assertStoredAs(LeaseRecord record, String expected) {
    StoredLease row = record.encode();
    assertThat(
            "%d '%s' %d %s %s"
                .formatted(
                    row.id(),
                    row.client(),
                    row.deadline(),
                    Arrays.toString(row.positions()),
                    Arrays.toString(row.attempts())))
        .isEqualTo(expected);
    assertThat(LeaseRecord.decode(row)).isEqualTo(record);
  }

  @Test
  void readsACheckpointIndexWithoutUsage() {
    String stored =
        """
        {"origin":"job","generation":7,"end":1,"bytes":2,"largest":2,"recent":"OJSzuBqMYl-sAHefp8Beew"}
        """;

    CheckpointIndex index =
        CheckpointIndex.decode(new StateEntry(CheckpointIndex.key("job"), stored.getBytes(UTF_8)));

    assertThat(index.keysToDelete(index.recent())).containsExactly(index.recordKey(index.recent()));
  }

  @Test
  void encodesRecordsAsLeases() {
    long five = Position.notReady(5);
    assertStoredAs(new LeaseRecord.Seal(9, "moving"), "9 'moving' 0 [9] [0]");
    assertStoredAs(
        new LeaseRecord.GroupHead(9, five, five + 1, 77, 0), "9 '' 77 [5, 6, 9] [0, 0, 1]");
    assertStoredAs(
        new LeaseRecord.GroupHead(9, five, five + 1, 77, 9), "9 '9' 77 [5, 6, 9] [0, 0, 1]");
    assertStoredAs(
        new LeaseRecord.GroupHead(9, five, five + 1, 77, 10),
        "9 'keeps_failing' 77 [5, 6, 9] [0, 0, 1]");
    assertStoredAs(
        new LeaseRecord.LowWaterMark(9, LeaseRecordKind.SUBQUEUES_MARK, five),
        "9 '' 0 [5, 9] [0, 2]");
    assertStoredAs(
        new LeaseRecord.LowWaterMark(9, LeaseRecordKind.NOT_QUEUED_MARK, five),
        "9 '' 0 [5, 9] [0, 3]");
    assertStoredAs(
        new LeaseRecord.Version(9, LeaseRecordKind.LAYOUT_VERSION, 8, 42),
        "9 '42' 0 [8, 9] [0, 9]");
    assertStoredAs(
        new LeaseRecord.Version(9, LeaseRecordKind.LIMITS_VERSION, 8, 42),
        "9 '42' 0 [8, 9] [0, 10]");
  }

  @Test
  void doesNotTakeARealLeaseForARecord() {
    assertThat(LeaseRecord.decode(new StoredLease(9, "", 0, new long[] {5, 8}, new int[] {0, 2})))
        .isNull();
  }

  @Test
  void encodesAnIdempotencyKey() {
    IdempotencyRecord record =
        new IdempotencyRecord(REQUEST, 100, 7, 3, Delayed.ALL_TIMED, 6_005_000_000L);
    KeyEntry row = new KeyEntry(HASH, 100, REQUEST, 7, (65_536 + 5) << 14 | 2 << 12 | 3);

    assertThat(record.encode(HASH)).isEqualTo(row);
    assertThat(IdempotencyRecord.decode(row)).isEqualTo(record);
    assertThat(IdempotencyRecord.hash("a")).isEqualTo(hex("26138d8a757dd1dc09df6301bc4a47f0"));
    assertThat(IdempotencyRecord.hashFor(HASH, new AffinityKey(7))).isEqualTo(new KeyHash(1, 5));
    assertThat(IdempotencyRecord.hashForAll(HASH)).isEqualTo(new KeyHash(1, -3));
  }

  @Test
  void keepsOnlyTheNumberOfItemsIfTheSecondDoesNotFit() {
    KeyEntry row = IdempotencyRecord.encode(HASH, REQUEST, 100_000, 7, 3, Delayed.NONE, 0);

    assertThat(row.count()).isEqualTo(3);
    assertThat(IdempotencyRecord.decode(row).delayed()).isEqualTo(Delayed.UNKNOWN);
  }

  @Test
  void encodesAPairOfIds() {
    IdPairRecord record =
        new IdPairRecord(new IdPairRecord.Item(-1, 3, false), new IdPairRecord.Item(6, 4, true));
    KeyEntry row = new KeyEntry(HASH, 100, REQUEST, 0x6_FFFF_FFFFL, 2);

    assertThat(record.encode(HASH, 100)).isEqualTo(row);
    assertThat(IdPairRecord.decode(row)).isEqualTo(record);
    assertThat(IdPairRecord.hashes(7, 2))
        .containsExactly(
            hex("03fbd36c05856bca596b0bcb4466f4f3"), hex("03fbd36c05856bca596b0bcb4466f4f4"));
  }

  @Test
  void encodesImportedAndReceivedItems() {
    KeyHash imported = hex("4cf6829aa93728e8f3c97df913fb1bfa");
    KeyHash received = hex("aa58b21b01d6b8a99c1a5856962dbac3");
    KeyHash late = hex("b737ca7ee563ae80e457bb3d1dfe64ed");
    ReceivedRecord.Run run = new ReceivedRecord.Run(5, 7, true);

    assertThat(new ImportRecord("a", 7).encode())
        .isEqualTo(new KeyEntry(imported, KeyEntry.KEPT, imported, 7, 1));
    assertThat(new ReceivedRecord.Item(7).encode("a", 100))
        .containsExactly(
            new KeyEntry(received, KeyEntry.KEPT, received, 7, 1),
            new KeyEntry(late, 100, received, 7, 1));
    assertThat(run.encode("a", 100))
        .containsExactly(
            new KeyEntry(received, KeyEntry.KEPT, new KeyHash(5, 1), 7, 1),
            new KeyEntry(late, 100, new KeyHash(5, 1), 7, 1))
        .allMatch(row -> ReceivedRecord.Run.decode(row).equals(run));
  }

  @Test
  void encodesTheKindsThatHaveAPrefix() {
    KeyHash unique = hex("fffffffe1a745d1d91e0867f0d077508");
    KeyHash release = hex("ffffffff000000010000000700000002");

    assertThat(UniqueRecord.hashes(new ItemFlow(1, "t", "g")))
        .containsExactly(unique, unique.twin());
    assertThat(UniqueRecord.hashes(new ItemFlow(1, "t", "g", "k")))
        .startsWith(hex("fffffffcac9ff790d56ee346980ac424"));
    assertThat(new UniqueRecord(7, 3, 4).encode(HASH))
        .isEqualTo(new KeyEntry(HASH, KeyEntry.KEPT, REQUEST, 7, 0));
    assertThat(AffinityPinRecord.hash(new AffinityKey(3)))
        .isEqualTo(hex("fffffffd000000000000000000000006"));
    assertThat(new AffinityPinRecord(3, 4).encode(HASH))
        .isEqualTo(new KeyEntry(HASH, KeyEntry.KEPT, REQUEST, 0, 0));
    assertThat(new ReleaseRecord(0x1_0000_0007L, 2, false).encode())
        .isEqualTo(new KeyEntry(release, KeyEntry.KEPT, release, 0x1_0000_0007L, 2));
    KeyHash withNewId = new KeyHash(release.high(), release.low() | 0x8000_0000L);
    assertThat(new ReleaseRecord(0x1_0000_0007L, 2, true).encode())
        .isEqualTo(new KeyEntry(withNewId, KeyEntry.KEPT, withNewId, 0x1_0000_0007L, 2));
  }

  @Test
  void storesABatchOfCopiesAndItsCursor() {
    TransferBatch batch =
        new TransferBatch(
            TransferSource.OUTGOING,
            "mail",
            new PartitionKey(1),
            new BatchId(2, 3),
            List.of(4L),
            new TransferBatch.Copies(5, 6));
    SubscriptionCursor cursor =
        new SubscriptionCursor(
            5, 9, 0, 0, 0, 0, false, null, List.of(), new SubscriptionCursor.Sending(7, 1));

    assertThat(batch.encode().value())
        .asString(UTF_8)
        .contains("\"copies\":{\"subscription\":5,\"anchor\":6}");
    assertThat(cursor.encode().value())
        .asString(UTF_8)
        .contains("\"sending\":{\"after\":7,\"batches\":1}");
    assertThat(TransferBatch.decode(batch.encode())).isEqualTo(batch);
    assertThat(SubscriptionCursor.decode(cursor.encode())).isEqualTo(cursor);
  }

  @Test
  void noTwoKindsOfATableShareACode() {
    assertThat(StoredKind.all().stream().map(kind -> kind.table() + " " + kind.code()))
        .doesNotHaveDuplicates();
  }

  @Test
  void refusesStateThatADatabaseCouldNotKeep() {
    StateKey key = new StateKey(StateKind.TRANSFER_BATCH, "a");

    for (String name : List.of("", "a b", "ä", "a".repeat(StateKey.NAME_LENGTH_MAX + 1))) {
      assertThatIllegalArgumentException().isThrownBy(() -> new StateKey(key.kind(), name));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new StateEntry(key, new byte[StateEntry.VALUE_BYTES_MAX + 1]));
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> new StateChanges(List.of(new StateEntry(key, new byte[0])), List.of(key)));
  }
}
