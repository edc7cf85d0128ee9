package io.querator.storage.state;

import io.querator.storage.StorageException;
import io.querator.storage.encoding.StoredJson;
import io.querator.storage.item.ChainRows;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The reports that one row holds after they have arrived in the partition of their join.
///
/// A join's parts are divided into *blocks* of [#BLOCK_PARTS]. A row has reports of one block, and
/// the due time of the block's first part. Its source id is a *label* with one bit for each part of
/// the block, so the heads alone show which parts have ended. For example, a row with the parts
/// 128, 129 and 137 has the due time of part 128 and the label `parts 0302`.
///
/// A row without a label has a single [PartReport], and the due time of that part.
///
/// @param reports of one block, in the order of their parts
public record PartResults(List<PartReport> reports) {
  public static final int BLOCK_PARTS = 128;

  /// The results and errors in a row with several reports have at most so many characters.
  private static final int CHARACTERS_MAX = 8 << 10;

  private static final String PREFIX = "parts ";
  private static final Pattern LABEL = Pattern.compile(PREFIX + "(?:[0-9a-f]{2}){1,16}");

  private record Payload(String parent, long join, List<Result> results) {}

  private record Result(
      String origin, ItemChain.Ending ending, String error, String queue, int parts) {}

  public PartResults {
    reports = List.copyOf(reports);
  }

  /// Divides reports about different parts of one join into rows.
  public static List<PartResults> pack(List<PartReport> reports) {
    List<PartResults> rows = new ArrayList<>();
    List<PartReport> row = new ArrayList<>();
    int characters = 0;
    for (PartReport report :
        reports.stream().sorted(Comparator.comparingInt(PartReport::part)).toList()) {
      int more = report.ending().result().length() + report.error().length();
      if (!row.isEmpty()
          && (blockOf(report.part()) != blockOf(row.getFirst().part())
              || characters + more > CHARACTERS_MAX)) {
        rows.add(new PartResults(row));
        row.clear();
        characters = 0;
      }
      row.add(report);
      characters += more;
    }
    if (!row.isEmpty()) {
      rows.add(new PartResults(row));
    }
    return rows;
  }

  /// Returns the first part of the block to which `part` belongs.
  public static int blockOf(int part) {
    return part - part % BLOCK_PARTS;
  }

  /// @param join see [JoinRecord#number]
  public long dueAt(long join) {
    return ChainRows.partResult(join, blockOf(reports.getFirst().part()));
  }

  public String label() {
    BitSet parts = new BitSet(BLOCK_PARTS);
    reports.forEach(report -> parts.set(report.part() % BLOCK_PARTS));
    return PREFIX + HexFormat.of().formatHex(parts.toByteArray());
  }

  public ItemContent encode() {
    List<Result> results =
        reports.stream()
            .map(one ->
                new Result(one.origin(), one.ending(), one.error(), one.queue(), one.parts()))
            .toList();
    PartReport any = reports.getFirst();
    return new ItemContent(
        "", "", "", StoredJson.write(new Payload(any.parent(), any.join(), results)));
  }

  /// Returns the numbers of the parts whose reports `row` holds, in ascending order.
  ///
  /// A row with a damaged label stands for all parts that it may hold. Reading any of them then
  /// fails, instead of leaving out a result.
  public static IntStream parts(ItemHead row) {
    int first = ChainRows.partOf(row);
    String label = row.sourceId();
    if (label.isEmpty() || first != blockOf(first)) {
      return IntStream.of(first);
    }
    if (!LABEL.matcher(label).matches()) {
      return IntStream.range(first, first + BLOCK_PARTS);
    }
    byte[] bits = HexFormat.of().parseHex(label, PREFIX.length(), label.length());
    return BitSet.valueOf(bits).stream().map(offset -> first + offset);
  }

  /// @throws StorageException.Corrupt if the payload is not valid, or does not match the label
  public static PartResults decode(StoredItem row) {
    if (row.head().sourceId().isEmpty()) {
      return new PartResults(List.of(PartReport.decode(row.content())));
    }
    Payload payload = StoredJson.read(row.content().payload(), Payload.class);
    int[] parts = parts(row.head()).toArray();
    if (parts.length != payload.results().size()) {
      throw new StorageException.Corrupt(
          "expected the results of %d parts but the row has %d"
              .formatted(parts.length, payload.results().size()),
          null);
    }
    List<PartReport> reports = new ArrayList<>(parts.length);
    for (Result one : payload.results()) {
      reports.add(
          new PartReport(
              payload.parent(),
              payload.join(),
              parts[reports.size()],
              one.origin(),
              one.ending(),
              one.error(),
              one.queue(),
              one.parts()));
    }
    return new PartResults(reports);
  }
}
