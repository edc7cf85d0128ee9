package io.querator.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.querator.node.peer.earlier.EarlierForm;
import io.querator.node.peer.message.Wire;
import io.querator.queue.ItemId;
import io.querator.queue.LeasedItem;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import io.querator.queue.model.TransferItem;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.service.lease.LeasePeers.Answer;
import io.querator.service.lease.LeasePeers.Hinted;
import io.querator.storage.PartitionKey;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class QueueCodecTest {
  /// Nodes that run have these: a new constant takes a new number.
  @Test
  void namesItsConstantsByTheNumbersThatOtherNodesKnow() {
    assertThat(numbers(Reason.values(), QueueCodecTest::number))
        .isEqualTo(
            Map.of(
                "OVERLOADED",
                0,
                "TIMEOUT",
                1,
                "FAILING",
                2,
                "MOVED",
                3,
                "DELETED",
                4,
                "SHUTDOWN",
                5,
                "LEFT",
                6,
                "PAUSED",
                7));
    assertThat(numbers(Answer.values(), answer -> QueueCodec.message(answer).getAnswerValue()))
        .isEqualTo(Map.of("NO", 0, "YES", 1, "UNKNOWN", 2));
    assertThat(numbers(Hinted.values(), hinted -> QueueCodec.message(hinted).getHintedValue()))
        .isEqualTo(Map.of("TOOK", 0, "NOTHING", 1, "NOBODY", 2));
  }

  private static int number(Reason reason) {
    return QueueCodec.message(new LeaseAnswer.Ended(reason), 0).getEndedValue();
  }

  private static <E extends Enum<E>> Map<String, Integer> numbers(
      E[] constants, Function<E, Integer> number) {
    return Arrays.stream(constants).collect(Collectors.toMap(Enum::name, number));
  }

  @Test
  void takesAReasonThatOnlyNewerNodesKnowForAStorageThatIsAway() {
    Wire.LeaseAnswer newer = Wire.LeaseAnswer.newBuilder().setEndedValue(99).build();

    assertThat(QueueCodec.lease(newer, lasts -> lasts))
        .isEqualTo(new LeaseAnswer.Ended(Reason.FAILING));
    assertThat(QueueCodec.lease(earlier(newer, EarlierForm.write(newer)), lasts -> lasts))
        .isEqualTo(new LeaseAnswer.Ended(Reason.FAILING));
  }

  /// Previous release: messages in the [EarlierForm].
  private static final String LEASED =
      """
      01 01 00000005 00000001 0000001b 3030303231664e3568766f474d626936786e4e6a62366752527257
      00000003 0006c00a3912c000 00000004 6d61696c 00000006 757365722d31 00000004 75746638
      00000003 68c3a9 01 00000002 0102
      """;

  private static final String FOUND =
      """
      01 00 01 0000000000000001 0000000000000002 00000003 0000000000000004 0000000000000005
      0000000000000006 00000007
      """;

  private static final String DEAD =
      """
      01 00000001 78 00000004 6d61696c 00000006 757365722d31 00000004 75746638 00000003 68c3a9
      01 00000002 0102
      """;

  private static <M extends Message> M earlier(M type, byte[] bytes) {
    @SuppressWarnings("unchecked")
    M empty = (M) type.getDefaultInstanceForType();
    return EarlierForm.read(empty, bytes);
  }

  private static byte[] bytes(String written) {
    return HexFormat.of().parseHex(written.replaceAll("\\s", ""));
  }

  @Test
  void understandsItemsOfNodesOfEarlierVersionsAndIsUnderstoodByThem() {
    LeaseAnswer.Leased leased =
        (LeaseAnswer.Leased)
            QueueCodec.lease(
                earlier(Wire.LeaseAnswer.getDefaultInstance(), bytes(LEASED)), lasts -> lasts);
    TransferItem dead = QueueCodec.dead(earlier(Wire.DeadItem.getDefaultInstance(), bytes(DEAD)));

    assertThat(leased.partition()).isEqualTo(5);
    LeasedItem item = leased.items().getFirst();
    assertThat(item.id()).isEqualTo(new ItemId(1_000, new PartitionKey(7), 42));
    assertThat(item.attempts()).isEqualTo(3);
    assertThat(item.deadline()).isEqualTo(1_900_000_000_000_000L);
    assertThat(item.content().payload()).asString(StandardCharsets.UTF_8).isEqualTo("hé");
    assertThat(dead.sourceId()).isEqualTo("x");
    assertThat(dead.content().reference()).isEqualTo("user-1");
    assertThat(EarlierForm.write(QueueCodec.message(leased, 0))).isEqualTo(bytes(LEASED));
    assertThat(EarlierForm.write(QueueCodec.message(dead))).isEqualTo(bytes(DEAD));
  }

  @ParameterizedTest
  @MethodSource
  void understandsOutcomesOfNodesOfEarlierVersionsAndIsUnderstoodByThem(
      String written, Outcome<Optional<KeyEntry>> meant) {
    Wire.CommandOutcome read = earlier(Wire.CommandOutcome.getDefaultInstance(), bytes(written));

    assertThat(QueueCodec.outcome(read, QueueCodec::found)).isEqualTo(meant);
    assertThat(EarlierForm.write(QueueCodec.message(meant, QueueCodec::found)))
        .isEqualTo(bytes(written));
  }

  static Stream<Arguments> understandsOutcomesOfNodesOfEarlierVersionsAndIsUnderstoodByThem() {
    KeyEntry entry = new KeyEntry(new KeyHash(1, 2), 3, new KeyHash(4, 5), 6, 7);
    return Stream.of(
        Arguments.of(FOUND, new Outcome.Done<>(Optional.of(entry))),
        Arguments.of("01 01 03", new Outcome.NotExecuted<>(Reason.MOVED)),
        Arguments.of("01 02 01", new Outcome.Unknown<>(true)),
        Arguments.of("01 03 00000002 6e6f", new Outcome.Refused<>("no")));
  }

  @ParameterizedTest
  @MethodSource("answersWithoutItems")
  void readsALeaseAnswerAsItWasWritten(LeaseAnswer answer) {
    Wire.LeaseAnswer message = QueueCodec.message(answer, 0);

    assertThat(QueueCodec.lease(QueueSubject.LEASE.answer(message.toByteArray()), lasts -> lasts))
        .isEqualTo(answer);
    assertThat(QueueCodec.lease(earlier(message, EarlierForm.write(message)), lasts -> lasts))
        .isEqualTo(answer);
  }

  @Test
  void reportsALeaseThatRanOutAsATimeoutToThePreviousRelease() {
    Wire.LeaseAnswer message = QueueCodec.message(new LeaseAnswer.RanOut(), 0);

    assertThat(QueueCodec.lease(message, lasts -> lasts)).isEqualTo(new LeaseAnswer.RanOut());
    assertThat(message.getEnded()).isEqualTo(Wire.Reason.TIMEOUT);
  }

  static Stream<LeaseAnswer> answersWithoutItems() {
    return Stream.concat(
        Stream.of(new LeaseAnswer.Unknown()),
        Stream.of(Reason.values()).map(LeaseAnswer.Ended::new));
  }
}
