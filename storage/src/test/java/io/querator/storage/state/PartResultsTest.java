package io.querator.storage.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.StorageException;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.Position;
import io.querator.storage.item.StoredItem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PartResultsTest {
  private static final PartReport FAILED =
      new PartReport("job", -5, 137, "b", ItemChain.Ending.failed("attempts"), "no", "q", 2);

  @Test
  void storesTheReportsOfOneBlockInTheseBytes() {
    PartResults results = PartResults.pack(List.of(FAILED, completed(128, "1"))).getFirst();

    assertThat(results.dueAt(7)).isEqualTo(ChainRows.partResult(7, 128));
    assertThat(results.label()).isEqualTo("parts 0102");
    assertThat(new String(results.encode().payload(), UTF_8))
        .isEqualTo(
            """
            {"parent":"job","join":-5,"results":[{"origin":"a","ending":{"result":"1"},"queue":"q"},\
            {"origin":"b","ending":{"reason":"attempts"},"error":"no","queue":"q","parts":2}]}\
            """);
    assertThat(PartResults.decode(row(128, results.label(), results.encode())).reports())
        .containsExactly(completed(128, "1"), FAILED);
  }

  @Test
  void beginsARowAtEachBlockAndAroundALargeResult() {
    List<PartReport> reports =
        List.of(
            completed(0, ""),
            completed(1, "x".repeat(9_000)),
            completed(2, ""),
            completed(127, ""),
            completed(128, ""));

    assertThat(PartResults.pack(reports))
        .map(row -> row.reports().stream().map(PartReport::part).toList())
        .containsExactly(List.of(0), List.of(1), List.of(2, 127), List.of(128));
  }

  @Test
  void readsARowWithoutALabelAsASingleReport() {
    StoredItem row = row(137, "", FAILED.encode());

    assertThat(PartResults.parts(row.head())).containsExactly(137);
    assertThat(PartResults.decode(row).reports()).containsExactly(FAILED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"parts 03", "parts 0", "parts zz", "other"})
  void refusesALabelThatDoesNotMatchThePayload(String label) {
    StoredItem row = row(128, label, new PartResults(List.of(FAILED)).encode());

    assertThatThrownBy(() -> PartResults.decode(row)).isInstanceOf(StorageException.Corrupt.class);
  }

  private static PartReport completed(int part, String result) {
    return new PartReport("job", -5, part, "a", ItemChain.Ending.completed(result), "", "q", 0);
  }

  private static StoredItem row(int part, String label, ItemContent content) {
    return new StoredItem(
        new ItemHead(Position.notReady(1), 1, 1, 2, ChainRows.partResult(7, part), 0, 0, label),
        content);
  }
}
