package io.querator.node.peer.earlier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.querator.node.peer.message.Wire;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class EarlierFormTest {
  private static final Wire.Partition PARTITION =
      Wire.Partition.newBuilder().setQueue("q").setKey(7).build();

  private static final Wire.Hash HASH = Wire.Hash.newBuilder().setHigh(1).setLow(2).build();

  private static final Wire.Content CONTENT =
      Wire.Content.newBuilder()
          .setKind("mail")
          .setReference("user-1")
          .setEncoding("utf8")
          .setPayload(ByteString.fromHex("01"))
          .setExtra(ByteString.fromHex("02"))
          .build();

  /// Numbers that came later follow what those nodes know.
  @ParameterizedTest
  @MethodSource
  void isWhatNodesOfVersion010WriteAndRead(Message meant, String recorded) {
    byte[] bytes = HexFormat.of().parseHex(recorded.replace(" ", ""));

    assertThat(EarlierForm.isOf(bytes)).isTrue();
    assertThat(EarlierForm.read(meant.getDefaultInstanceForType(), bytes)).isEqualTo(meant);
    assertThat(EarlierForm.write(meant)).startsWith(bytes);
  }

  static Stream<Arguments> isWhatNodesOfVersion010WriteAndRead() {
    var ready = Wire.Ready.newBuilder().setPartition(PARTITION).setWaiting(2).setHeadPlacedAt(3);
    return Stream.of(
        Arguments.of(Wire.Announcement.newBuilder().setQueue("q").build(), "01 00000001 71"),
        Arguments.of(
            Wire.Lease.newBuilder().setPartition(PARTITION).setClient("x").setBatchSize(3).build(),
            "01 00000001 71 0000000000000007 00000001 78 00000003"),
        Arguments.of(
            Wire.GiveBack.newBuilder()
                .setPartition(PARTITION)
                .addIds("00021fN5hvoGMbi6xnNjb6gRRrW")
                .build(),
            "01 00000001 71 0000000000000007 00000001"
                + " 0000001b 3030303231664e3568766f474d626936786e4e6a62366752527257"),
        Arguments.of(
            Wire.Wait.newBuilder()
                .setQueue("q")
                .setClient("x")
                .setLeft(9_000_000)
                .setAge(1_000_000)
                .setToken(7)
                .build(),
            "01 00000001 71 00000001 78 0000000000895440 00000000000f4240 0000000000000007"),
        Arguments.of(
            Wire.WaitNoMore.newBuilder().setQueue("q").setClient("x").setToken(7).build(),
            "01 00000001 71 00000001 78 0000000000000007"),
        Arguments.of(
            Wire.Yield.newBuilder().setQueue("q").setClient("x").setAge(1_000_000).build(),
            "01 00000001 71 00000001 78 00000000000f4240"),
        Arguments.of(
            Wire.Interest.newBuilder()
                .addQueues(Wire.Waiting.newBuilder().setQueue("q").setCalls(2))
                .build(),
            "01 00000001 00000001 71 00000002"),
        Arguments.of(
            Wire.Hint.newBuilder().setPartition(PARTITION).setReady(2).build(),
            "01 00000001 71 0000000000000007 00000002"),
        Arguments.of(
            Wire.TakeDead.newBuilder()
                .setPartition(PARTITION)
                .addItems(Wire.DeadItem.newBuilder().setSourceId("x").setContent(CONTENT))
                .build(),
            "01 00000001 71 0000000000000007 00000001 00000001 78 00000004 6d61696c"
                + " 00000006 757365722d31 00000004 75746638 00000001 01 01 00000001 02"),
        Arguments.of(
            Wire.ForgetDead.newBuilder().setPartition(PARTITION).addKeys(HASH).build(),
            "01 00000001 71 0000000000000007 00000001 0000000000000001 0000000000000002"),
        Arguments.of(
            Wire.FindKey.newBuilder().setPartition(PARTITION).setKey(HASH).build(),
            "01 00000001 71 0000000000000007 0000000000000001 0000000000000002"),
        Arguments.of(
            Wire.IsEmpty.newBuilder().setPartition(PARTITION).build(),
            "01 00000001 71 0000000000000007"),
        Arguments.of(
            Wire.InterestAnswer.newBuilder().addPartitions(ready).addPartitions(ready).build(),
            "01 00000002"
                + " 00000001 71 0000000000000007 0000000000000002 0000000000000003".repeat(2)),
        Arguments.of(Wire.Done.getDefaultInstance(), "01"));
  }

  /// These answers have no version.
  @Test
  void writesALoneValueAsOneByte() {
    Wire.IsEmptyAnswer empty = Wire.IsEmptyAnswer.newBuilder().setEmpty(true).build();
    Wire.HintAnswer nobody =
        Wire.HintAnswer.newBuilder().setHinted(Wire.HintAnswer.Hinted.NOBODY).build();

    assertThat(EarlierForm.write(empty)).containsExactly(1);
    assertThat(EarlierForm.write(nobody)).containsExactly(2);
    assertThat(EarlierForm.read(nobody, new byte[] {2})).isEqualTo(nobody);
  }

  @Test
  void refusesWhatIsCutShort() {
    byte[] cut = HexFormat.of().parseHex("0100000002" + "71");
    byte[] fewerThanItSays = HexFormat.of().parseHex("01" + "7fffffff" + "00000001" + "71");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> EarlierForm.read(Wire.Announcement.getDefaultInstance(), cut));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EarlierForm.read(Wire.Interest.getDefaultInstance(), fewerThanItSays));
  }
}
