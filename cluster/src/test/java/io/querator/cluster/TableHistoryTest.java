package io.querator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.cluster.Ownership.State;
import io.querator.cluster.OwnershipList.Change;
import io.querator.cluster.RenewalCall.Answer;
import io.querator.storage.PartitionKey;
import io.querator.storage.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The answers to heartbeats, from the leader's history to the view that a node decodes.
class TableHistoryTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final UUID PROCESS = new UUID(1, 2);
  private static final RenewalCall CALL =
      new RenewalCall(new Renewal(A, PROCESS, "api", "peer", true, 6, "1", 1, List.of()), 1, 7);

  private final TableHistory history = new TableHistory();

  private static Ownership entry(long key, long version) {
    return new Ownership(new PartitionKey(key), 3, State.SERVING, A, PROCESS, version, 1, null, 0);
  }

  private static OwnershipList table(int partitions) {
    return OwnershipList.sorted(
        LongStream.range(0, partitions).mapToObj(i -> entry(i, 1)).toList());
  }

  private static OwnershipList changed(OwnershipList list, long key, long version) {
    return list.with(List.of(new Change(new PartitionKey(key), entry(key, version))));
  }

  private static Answer.Changed answer(OwnershipList partitions) {
    return new Answer.Changed(new OwnershipTable().view().with(partitions));
  }

  /// Returns the size of the answer, after checking that it gives the node the leader's view.
  private int bytesToUpdate(OwnershipList known, OwnershipList latest) {
    byte[] bytes = history.encode(RenewalCall.decode(CALL.knowing(known).encode()), answer(latest));
    assertThat(Answer.decode(bytes, known)).isEqualTo(answer(latest));
    return bytes.length;
  }

  @Test
  void sendsOnlyTheEntriesThatHaveChanged() {
    OwnershipList known = table(1_000);
    history.add(known);
    history.add(changed(known, 5, 2));

    assertThat(bytesToUpdate(known, changed(changed(known, 5, 3), 900, 2))).isLessThan(200);
  }

  @Test
  void sendsNoEntriesIfOnlyTheMembersHaveChanged() {
    OwnershipList known = table(1_000);

    byte[] bytes = history.encode(CALL.knowing(known), answer(table(1_000)));

    assertThat(bytes.length).isLessThan(200);
    assertThat(((Answer.Changed) Answer.decode(bytes, known)).view().partitions()).isSameAs(known);
  }

  @Test
  void sendsEverythingToANodeWhoseTableItHasNeverSeen() {
    history.add(table(1_000));
    OwnershipList other = changed(table(1_001), 5, 99);

    assertThat(bytesToUpdate(other, changed(table(1_000), 6, 2))).isGreaterThan(20_000);
  }

  @Test
  void forgetsChangesThatAreLargerThanTheTable() {
    OwnershipList first = table(100);
    OwnershipList latest = first;
    history.add(first);
    for (int i = 0; i < 100 + TableHistory.EXTRA_KEYS_MAX; i++) {
      latest = changed(latest, 5, 2 + i);
      history.add(latest);
    }
    assertThat(bytesToUpdate(first, latest)).isLessThan(200);

    assertThat(bytesToUpdate(first, changed(latest, 6, 2))).isGreaterThan(2_000);
  }

  @Test
  void updatesAnyEarlierOrLaterListOfARandomHistory() {
    Seeds.run(
        20,
        seed -> {
          SplittableRandom random = new SplittableRandom(seed);
          SortedMap<PartitionKey, Ownership> expected = new TreeMap<>();
          List<OwnershipList> lists = new ArrayList<>(List.of(OwnershipList.EMPTY));
          for (int step = 0; step < 100; step++) {
            OwnershipList next = lists.getLast().with(randomChanges(random, expected));
            assertThat(next).containsExactlyElementsOf(expected.values());
            assertThat(next.fingerprint())
                .isEqualTo(OwnershipList.sorted(expected.values()).fingerprint());
            lists.add(next);
            bytesToUpdate(
                lists.get(random.nextInt(lists.size())), lists.get(random.nextInt(lists.size())));
          }
        });
  }

  /// Also applies the changes to `expected`.
  private static List<Change> randomChanges(
      SplittableRandom random, SortedMap<PartitionKey, Ownership> expected) {
    SortedMap<PartitionKey, Change> changes = new TreeMap<>();
    for (int i = random.nextInt(6); i > 0; i--) {
      PartitionKey key = new PartitionKey(random.nextLong(-10, 10));
      Ownership entry =
          switch (random.nextInt(4)) {
            case 0 -> null;
            case 1 -> Ownership.free(key, 3, random.nextLong(), random.nextLong());
            case 2 -> entry(key.bits(), random.nextLong()).releasing(B, 5);
            default -> entry(key.bits(), random.nextInt(300));
          };
      changes.put(key, new Change(key, entry));
      expected.compute(key, (_, _) -> entry);
    }
    return List.copyOf(changes.values());
  }

  @Test
  void rejectsChangesToAnotherList() {
    OwnershipList known = table(10);
    history.add(known);
    byte[] bytes = history.encode(CALL.knowing(known), answer(changed(known, 5, 2)));

    assertThatThrownBy(() -> Answer.decode(bytes, table(11)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("fingerprint");
  }

  @Test
  void recognizesTheSenderOfAHeartbeatWithoutAFingerprint() {
    byte[] bytes = CALL.encode();

    assertThat(RenewalCall.decode(Arrays.copyOf(bytes, bytes.length - Long.BYTES))).isEqualTo(CALL);
  }

  @Test
  void appendsTheLoadToWhatOlderLeadersRead() {
    RenewalCall plain = CALL.knowing(table(10));
    RenewalCall call =
        plain.carrying(
            new NodeLoad(
                0.25, 0.9, 0.3, List.of(new NodeLoad.Partition(new PartitionKey(7), 0.2))));

    assertThat(call.encode()).startsWith(plain.encode());
    assertThat(RenewalCall.decode(call.encode())).isEqualTo(call);
  }

  @Test
  void theFormatAndTheFingerprintDoNotChange() {
    OwnershipList known = table(2);
    history.add(known);
    OwnershipList latest =
        known.with(
            List.of(
                new Change(new PartitionKey(0), null),
                new Change(new PartitionKey(1), entry(1, 300).releasing(B, 5)),
                new Change(new PartitionKey(2), entry(2, 4))));
    String expected =
        """
        01 03 729bd70dad82d5a0 28f32f334f760349 00000003
        0000000000000000 00
        0000000000000001 01 0000000000000003 03
        00 01000161 01 0000000000000001 0000000000000002 ac02 01 01000162 05
        0000000000000002 01 0000000000000003 02 00 04 01 00 00
        514f574e
        """;

    byte[] bytes = history.encode(CALL.knowing(known), answer(latest));

    assertThat(HexFormat.of().formatHex(bytes)).startsWith(expected.replaceAll("\\s", ""));
  }
}
