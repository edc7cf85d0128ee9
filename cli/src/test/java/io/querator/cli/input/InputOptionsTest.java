package io.querator.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.cli.shell.Arguments;
import io.querator.cli.shell.Input;
import io.querator.cli.shell.Shell;
import io.querator.cli.text.UsageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// In the tables of this class, `¶` is a line break and `'` is a double quote.
final class InputOptionsTest {
  private static final String STDIN = "-";
  private static final int RECORD_CHARS = 100_000;
  private static final List<String> PEOPLE =
      List.of("{\"name\":\"Zoë\",\"due\":\"1,5\"}", "{\"name\":\"Bob\",\"due\":\"2,5\"}");

  @TempDir private Path directory;
  private final List<String> notes = new ArrayList<>();

  private List<InputRecord> read(String name, byte[] bytes, Set<String> columns, String... options)
      throws IOException {
    Shell shell =
        new Shell(
            Map.of(),
            new ByteArrayInputStream(bytes),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            false,
            CompletableFuture::new,
            _ -> {});
    Path file = name.equals(STDIN) ? Input.STDIN : Files.write(directory.resolve(name), bytes);
    InputOptions.Request request = new InputOptions.Request(null, columns, RECORD_CHARS);
    List<InputRecord> records = new ArrayList<>();
    try (InputOptions.Opened opened =
        Arguments.parse(new InputOptions(), List.of(options))
            .open(new Input(shell, file), request, notes::add)) {
      opened.records().read(records::add, () -> {});
    }
    return records;
  }

  private List<String> payloads(String name, byte[] bytes, String... options) throws IOException {
    return read(name, bytes, Set.of(), options).stream().map(InputRecord::payload).toList();
  }

  private List<String> payloads(String name, String text, String... options) throws IOException {
    return payloads(name, expand(text).getBytes(UTF_8), options);
  }

  private static String expand(String text) {
    return text.replace('¶', '\n').replace('\'', '"');
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name,due¶Zoë,'1,5'¶Bob,'2,5'",
        "name;due¶Zoë;1,5¶Bob;2,5¶",
        "name\tdue¶Zoë\t1,5¶Bob\t2,5¶",
        "name|due¶Zoë|1,5¶Bob|2,5¶",
        "sep=:¶name:due¶Zoë:1,5¶Bob:2,5¶",
        "'name','due'¶'Zoë','1,5'¶'Bob','2,5'¶",
        "name, due¶Zoë, '1,5'¶Bob , '2,5'¶",
        "¶¶name;due;;¶Zoë;1,5;;¶;;;¶Bob;2,5;;¶;;;¶¶",
        ";name;due¶;Zoë;1,5¶;Bob;2,5¶",
        "Invoices, March;¶;¶name;due¶Zoë;1,5¶Bob;2,5¶",
        "Invoices¶Exported on 1 March¶¶name,due¶Zoë,'1,5'¶Bob,'2,5'¶",
        "name;due¶Zoë;1,5¶name;due¶Bob;2,5¶"
      })
  void readsATableHoweverItIsLaidOut(String text) throws IOException {
    assertThat(payloads("people.csv", text)).isEqualTo(PEOPLE);
    assertThat(payloads(STDIN, text, "--format=csv")).isEqualTo(PEOPLE);
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsATableInTheEncodingsOfExcel(String charset) throws IOException {
    String text = "\uFEFFname;due\r\nZoë;1,5\r\nBob;2,5\r\n";

    assertThat(payloads("PEOPLE.CSV", text.getBytes(charset))).isEqualTo(PEOPLE);
  }

  @Test
  void guessesNoUtf16WithoutAMark() {
    byte[] bytes = "name;due\r\nZoë;1,5\r\n".getBytes(StandardCharsets.UTF_16BE);

    assertThatThrownBy(() -> payloads("PEOPLE.CSV", bytes))
        .hasMessageContaining("--charset UTF-16");
  }

  @ParameterizedTest
  @CsvSource({"windows-1250, Łódź", "windows-1251, Наташа", "windows-1252, Zoë"})
  void guessesNoLegacyEncoding(String charset, String name) throws IOException {
    byte[] bytes = ("id,name\n1," + name + "\n").getBytes(charset);

    assertThatThrownBy(() -> payloads("a.csv", bytes))
        .hasMessageContainingAll("line 2", "--charset");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.csv  | a,b¶'x¶¶y','say ''hi'''          | {'a':'x\\n\\ny','b':'say \\'hi\\''}
          a.csv  | a,a,,a_2¶1,2,3,4                 | {'a':'1','a_3':'2','column_3':'3','a_2':'4'}
          a.csv  | a,b,c¶007,1e3                    | {'a':'007','b':'1e3','c':''}
          a.csv  | email¶ann@example.com            | {'email':'ann@example.com'}
          a.csv  | Date:,1.3.2024¶a,b,c¶1,2,3       | {'a':'1','b':'2','c':'3'}
          a.csv  | Orders, March¶¶a,b,c¶1,2,3       | {'a':'1','b':'2','c':'3'}
          -      | sep=;¶a;b¶1;2                    | {'a':'1','b':'2'}
          -      | [¶  {¶ 'a': 1.10 },¶  [1e999]¶]¶ | {'a':1.10}¶[1e999]
          a.txt  | [{'a': 12345678901234567890},¶2] | {'a':12345678901234567890}¶2
          a.json | ['ann', {'a': {'b': []}}, null]  | ann¶{'a':{'b':[]}}¶null
          a.json | {¶ 'a': 1¶}¶{¶ 'a': 2¶}¶         | {'a':1}¶{'a':2}
          """)
  void buildsThePayloads(String name, String text, String expected) throws IOException {
    assertThat(payloads(name, text)).isEqualTo(expand(expected).lines().toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          -       | name,city¶Ann,Rome
          a.txt   | name,city¶Ann,Rome
          -       | [1, 2]
          -       | [1, 2]¶[3, 4]
          -       | [INFO] one¶[INFO] two
          -       | [¶(¶]
          -       | [
          a.json  | [1, 2]¶[3, 4]
          a.json  | {'a': 1}¶{'a': 2}
          a.jsonl | [{'a': 1}]
          a.csv   | ann@example.com¶bob@example.com
          a.csv   | apple¶pear
          a.csv   | 1,Ann¶2,Bob
          """)
  void keepsOneItemPerLineUnlessTheFormatIsEvident(String name, String text) throws IOException {
    assertThat(payloads(name, text)).isEqualTo(expand(text).lines().toList());
  }

  @Test
  void followsTheOptionsInsteadOfDetecting() throws IOException {
    assertThat(payloads("a.csv", "a,b¶1,2", "--format=lines")).containsExactly("a,b", "1,2");
    assertThat(payloads(STDIN, "[1, 2]¶[3]", "--format=json")).containsExactly("1", "2", "3");
    assertThat(payloads(STDIN, "1,x¶2,y", "--header-line=0"))
        .containsExactly(
            expand("{'column_1':'1','column_2':'x'}"), expand("{'column_1':'2','column_2':'y'}"));
    assertThat(payloads(STDIN, "a b¶name 2024¶x,y 2", "--header-line=2", "--separator= "))
        .containsExactly(expand("{'name':'x,y','2024':'2'}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "¶"})
  void readsNothingFromAnEmptyFile(String text) throws IOException {
    assertThat(payloads("a.csv", text)).isEmpty();
    assertThat(payloads("a.json", text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          csv  | a,b¶'1¶',2¶3,4,5      | line 4: this row has 3 cells, but line 1 has 2
          csv  | a,b¶1,2¶End of report | line 3: this row has 1 cell, but line 1 has 2
          csv  | a,b¶'1¶',2¶3,'4¶5,6   | line 4: a quoted cell has no closing quote
          csv  | a,b¶1,2¶'3'x,4        | line 3: text follows a closing quote
          csv  | 1,Ann¶2,Bob           | line 1: this looks like data
          csv  | note¶one¶two;three    | line 3: there are no rows below this header line
          json | [¶1,¶2,¶]             | line 4: this is not JSON
          json | [¶{'a': 1},¶{'a':     | line 3: this is not JSON
          json | [¶1,¶2                | line 3: this is not JSON
          json | [1,¶{'a': '\\ud800'}] | line 2: a string has half of a surrogate pair
          """)
  void namesTheLineOfAMistake(String format, String text, String message) {
    assertThatThrownBy(() -> payloads(STDIN, text, "--format=" + format))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith("stdin, " + message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.jsonl  | {'a': 1}¶{'a': ¶{'a': 3}¶   | 2
          a.ndjson | {'a': 1}¶¶ ¶{'a': 'cut      | 4
          A.JSONL  | {'a': 1¶{'a': 2}¶           | 1
          a.NdJson | {'a': 1}¶{'a': 2}{'a': 3}   | 2
          a.jsonl  | {'a': 1}¶{'a': 2},¶         | 2
          a.jsonl  | {'a': 1}¶{'a': NaN}¶        | 2
          a.jsonl  | {'a': 1}¶'cut¶{'a': 3}¶     | 2
          a.jsonl  | {'a': 1}¶Traceback¶         | 2
          a.jsonl  | [{'a': 1},¶{'a': 2}]¶       | 1
          a.jsonl  | sep=;¶a;b¶1;2               | 1
          """)
  void refusesAJsonLinesFileWithALineThatIsNotJson(String name, String text, int line) {
    byte[] bytes = ("\uFEFF" + expand(text).replace("\n", "\r\n")).getBytes(UTF_8);

    for (Set<String> columns : List.of(Set.<String>of(), Set.of("a"))) {
      assertThatThrownBy(() -> read(name, bytes, columns))
          .isInstanceOf(UsageException.class)
          .hasMessageContaining(name + ", line " + line + ": this is not JSON");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.jsonl", "a.json"})
  void findsACutLineAtTheEndOfALargeFile(String name) {
    assertThatThrownBy(() -> payloads(name, "{'a': 1}¶".repeat(50_000) + "{'a"))
        .hasMessageContainingAll("line 50001: this is not JSON", "--format lines");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void passesOnJsonLinesAsTheyAre(String charset) throws IOException {
    List<String> lines =
        List.of(expand(" {'a': 1.10, 'a': 'Zoë'}"), "[1, 2]", expand("'a'"), "9".repeat(2000));
    String text = "\uFEFF\r\n" + String.join("\r\n \r\n", lines);

    assertThat(payloads("a.jsonl", text.getBytes(charset))).isEqualTo(lines);
  }

  @Test
  void anExplicitFormatOverridesTheExtensionOfJsonLines() throws IOException {
    assertThat(payloads("a.jsonl", "[1,¶2]", "--format=lines")).containsExactly("[1,", "2]");
    assertThat(payloads("a.jsonl", "[1,¶2]", "--format=json")).containsExactly("1", "2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.jsonl.gz", "a.jsonl"})
  void refusesACompressedFile(String name) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(bytes)) {
      gzip.write("{}\n".getBytes(UTF_8));
    }

    assertThatThrownBy(() -> payloads(name, bytes.toByteArray()))
        .hasMessageContainingAll("line 1", "decompress");
  }

  @Test
  void stopsAtAJsonValueThatIsTooLargeForAnItem() {
    String text = "{'rows': [" + "1,".repeat(RECORD_CHARS) + "1]}";

    assertThatThrownBy(() -> payloads(STDIN, text, "--format=json"))
        .hasMessageContaining("must be at the top level");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id,Shop¶1,7", "[{'x': {'shop': 8}, 'shop': 7}]", "{'shop': '7'}"})
  void reportsTheRequestedColumns(String text) throws IOException {
    byte[] bytes = expand(text).getBytes(UTF_8);

    assertThat(read(STDIN, bytes, Set.of("shop")))
        .extracting(InputRecord::columns)
        .containsExactly(Map.of("shop", "7"));
    assertThatThrownBy(() -> read(STDIN, bytes, Set.of("shp"))).hasMessageContaining("'shp'");
  }

  @ParameterizedTest
  @CsvSource({"a.jsonl, # exported", "a.NDJSON, // exported", "a.json, exported"})
  void doesNotTakeAJsonFileWithACommentForCsv(String name, String comment) {
    byte[] bytes = expand(comment + "¶{'id': 1, 'name': 'Bob'}¶").getBytes(UTF_8);

    assertThatThrownBy(() -> read(name, bytes, Set.of("id")))
        .hasMessageContaining("1: this is not JSON")
        .hasMessageNotContaining("--format");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Total,,1247.00,, | true",
        ",,1247.00,, | true",
        "-,-,1247.00,-,- | true",
        "-,Total,1247.00,EUR,- | true",
        "Razem,,1247.00,, | true",
        "Subtotal:,2,1247.00,EUR,¶3,Al,1.00,EUR,paid | true",
        "3,Total,1.00,EUR, | false",
        "3,,,,¶4,Al,1.00,EUR,paid | false"
      })
  void refusesARowOfTotals(String end, boolean isRefused) throws IOException {
    String table = "id,name,amount,currency,state¶1,Zoë,1200.00,EUR,paid¶2,Bob,47.00,EUR,due¶";

    assertRefusal(table + end, isRefused, "line 4: this looks like a row of totals");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        ",,$,¶1,Zoë,12.00,3 | true",
        ",,(EUR),kg¶1,Zoë,-12.00,3 | true",
        ",, % ,[km/h]¶1,Zoë,,¶2,Bob,12,3 | true",
        ",,in €,m²¶1,Zoë,n/a,3 | true",
        ",-,$,¶1,Zoë,12.00,3 | true",
        "–, — ,$,--¶1,Zoë,12.00,3 | true",
        "-,-,-,-¶1,Zoë,12.00,3 | false",
        "1,Zoë,$,kg¶2,Bob,12.00,3 | false",
        ",,n/a,-¶1,Zoë,12.00,3 | false",
        ",,(none),¶1,Zoë,12.00,3 | false",
        ",,$12,¶1,Zoë,12.00,3 | false",
        ",,EUR,¶1,Zoë,CZK,3 | false",
        ",,,M¶1,Zoë,12.00,42¶2,Bob,12.00,L | false",
        ",Min,,¶1,Zoë,12.00,3 | false",
        "1,Zoë,12.00,3¶,,$,¶2,Bob,12.00,3 | false"
      })
  void refusesARowOfUnits(String rows, boolean isRefused) throws IOException {
    assertRefusal(
        "id,name,amount,size¶" + rows, isRefused, "line 2: this looks like a row of units");
  }

  @Test
  void findsARowOfTotalsOnceTheRowOfUnitsIsRemoved() throws IOException {
    String table = "id,name,amount,state¶%s1,Zoë,1200.00,paid¶2,Bob,47.00,due¶,,1247.00,";

    assertRefusal(table.formatted(",,$,¶"), true, "line 2: this looks like a row of units");
    assertRefusal(table.formatted(""), true, "line 4: this looks like a row of totals");
  }

  private void assertRefusal(String table, boolean isRefused, String error) throws IOException {
    int rows = table.split("¶", -1).length - 1;
    if (isRefused) {
      assertThatThrownBy(() -> payloads("a.csv", table))
          .hasMessageContainingAll(error, "--all-rows");
      assertThat(payloads("a.csv", table, "--all-rows")).hasSize(rows);
    } else {
      assertThat(payloads("a.csv", table)).hasSize(rows);
    }
  }
}
