package io.querator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.cluster.OwnershipCommand.Tick;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class CommandReaderTest {
  private static final UUID ID = new UUID(1, 2);
  private static final List<Renewal> RENEWALS =
      List.of(new Renewal(new NodeId("a"), ID, "a:1", "a:2", true, 9, "1.0", 1, List.of()));
  private static final Tick TICK = new Tick(ID, 200, 3_000, RENEWALS);

  @Test
  void sharesTheHeartbeatsOfTicksThatDifferOnlyInTheirElapsedTime() {
    CommandReader reader = new CommandReader();
    Tick first = (Tick) reader.decode(CommandCodec.encode(TICK));
    Tick later = new Tick(ID, 5_001, 3_000, RENEWALS);

    Tick second = (Tick) reader.decode(CommandCodec.encode(later));

    assertThat(second).isEqualTo(later);
    assertThat(second.renewals()).isSameAs(first.renewals());
  }

  @Test
  void agreesWithTheCodecWhicheverByteOfATickChanges() {
    for (int i = 0; i < CommandCodec.encode(TICK).length; i++) {
      CommandReader reader = new CommandReader();
      reader.decode(CommandCodec.encode(TICK));
      byte[] changed = CommandCodec.encode(TICK);
      changed[i] ^= 1;

      assertThat(outcome(reader::decode, changed))
          .as("byte %d", i)
          .isEqualTo(outcome(CommandCodec::decode, changed));
    }
  }

  private static Object outcome(Function<byte[], OwnershipCommand> decoder, byte[] bytes) {
    try {
      return decoder.apply(bytes);
    } catch (IllegalArgumentException e) {
      return e.toString();
    }
  }
}
