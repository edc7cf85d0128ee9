package io.querator.cli.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.shell.Json;
import io.querator.client.message.PlannedPut;
import io.querator.client.message.QueuesPutRequest;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class DefinitionsFileTest {
  private static List<PlannedPut> read(byte[] bytes) {
    return DefinitionsFile.read(
            "f", () -> new ByteArrayInputStream(bytes), Map.of("SET", "a: $1 #${X}"))
        .definitions()
        .stream()
        .map(Definition::put)
        .toList();
  }

  private static List<PlannedPut> read(String text) {
    return read(text.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsUtf8AndMarkedUtf16WithEveryLineEnding(String charset) {
    for (String mark : List.of("", "\uFEFF")) {
      for (String end : List.of("\n", "\r\n", "\r")) {
        String text = mark + "queues:\n  a:\n    reference: Köln\n".replace("\n", end);
        byte[] bytes = text.getBytes(Charset.forName(charset));

        if (mark.isEmpty() && !charset.equals("UTF-8")) {
          assertThatThrownBy(() -> read(bytes)).hasMessageContaining("is not text in UTF-8");
        } else {
          assertThat(read(bytes).getFirst().getQueue().getReference()).isEqualTo("Köln");
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "queues:\t\n  a:\n    max_attempts:\t3\t# three\n\t\n\t# a comment\n    count_retries: no\t\n",
        "{\n\t\"queues\": {\n\t\t\"a\": {\"max_attempts\": 3, \"count_retries\": false}\n\t}\n}",
        "---\n# empty\n---\ntopics:\n\uFEFF---\nqueues: {a: {max-attempts: '3', count_retries: OFF}}\n...\n",
        "x-a: &a {max_attempts: 3, count_retries: yes}\nx-b: &b {max_attempts: 4}\nqueues: {a: {count_retries: no, <<: [*a, *b]}}"
      })
  void readsOtherSpellings(String text) {
    assertThat(read(text)).isEqualTo(read("queues: {a: {max_attempts: 3, count_retries: false}}"));
  }

  @Test
  void keepsTextAsItIsSpelled() {
    QueuesPutRequest queue =
        read("queues: {no: {tags: {007: 1.10, a: '${SET}', b: '${UNSET:-x} $${SET} $5'}}}")
            .getFirst()
            .getQueue();

    assertThat(queue.getQueueName()).isEqualTo("no");
    assertThat(queue.getTags().getEntriesMap())
        .isEqualTo(Map.of("007", "1.10", "a", "a: $1 #${X}", "b", "x ${SET} $5"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "max_atempts: 3|did you mean 'max_attempts'",
        "max_attempts: 1,000|whole number",
        "keep: 2h|given twice, first in line 3",
        "dead_queue:|has no value",
        "subscriptions: [{to: b, kinds: }]|write [] for all kinds",
        "subscriptions: {to: b, kinds: paid sent}|looks like several",
        "push: {url: https://$HOST/hook}|placeholder like $NAME",
        "push: {url: a, headers: {Authorization: Bearer $(TOKEN)}}|placeholder like $(NAME)",
        "push: {prefixes: ['https://{{ host }}']}|placeholder like {{ name }}",
        "reference: {{ name }}|render the template",
        "reference: {{ name }}-a|render the template",
        "{{ name }}: 1|render the template",
        "{% if a %}|render the template",
        "reference: “a”|typographic quotes",
        "`\treference: a`|tab",
        "reference: ${UNSET}|UNSET is not set",
        "reference: ${A B}|for a literal",
        "reference: !env A|tags are not supported",
        "reference: a\u001Bb|U+001B",
        "reference: {a: 1}|single value",
        "schedules: {a: {cron: */5 * * * *}}|in quotes",
        "cron: * * * * *|in quotes",
        "cron: @daily|in quotes",
        "push: {secrets: [${SET}]}|in quotes",
        "subscriptions: [{to: b}, {to: b}]|declared twice",
        "flow: &f {<<: *f}|refer to themselves"
      })
  void namesTheLineOfAMistake(String line, String problem) {
    assertThatThrownBy(() -> read("queues:\n  a:\n    keep: 1h\n    " + line + "\n"))
        .hasMessageContainingAll("1 mistake", "\nf:4: ", problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "reference: Bearer $TOKEN|1",
        "reference: $(TOKEN)|1",
        "reference: a {{ name }}|1",
        "subscriptions: {to: b, kinds: [\"a b\", c]}|0",
        "subscriptions: {to: b, kinds: []}|0",
        "subscriptions:|0",
        "reference: $5 $ref ${TOKEN} $${TOKEN}|0"
      })
  void warnsOnlyAboutLikelyMistakes(String line, int count) {
    byte[] text = ("queues:\n  a:\n    " + line).getBytes(UTF_8);

    DefinitionsFile file =
        DefinitionsFile.read("f", () -> new ByteArrayInputStream(text), Map.of("TOKEN", "$OTHER"));

    assertThat(file.warnings())
        .hasSize(count)
        .allMatch(warning -> warning.startsWith("f:3: ") && !warning.contains("TOKEN"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "flow: %s|flow|{}",
        "flow: {tenants: %s}|tenants|[]",
        "tags: %s|tags|{}",
        "push: {url: a, headers: %s}|headers|{}",
        "push: {url: a, secrets: %s}|secrets|[]",
        "schedules: {s: {every: 1h, item: %s}}|item|{}"
      })
  void refusesAListOrMappingWithoutAValue(String line, String key, String empty) {
    String template = "queues:\n  a:\n    " + line;
    for (String nothing : List.of("", "~")) {
      assertThatThrownBy(() -> read(template.formatted(nothing)))
          .hasMessageContainingAll("1 mistake", "f:3: " + key + " has no value", empty);
    }
    assertThat(read(template.formatted(empty))).isNotEmpty();
  }

  @Test
  void refusesOneNameInTwoDocuments() {
    assertThatThrownBy(() -> read("queues: {a: }\n---\ntopics: {a: }"))
        .hasMessageContaining("f:3: queue a is declared twice, first in line 1");
  }

  @Test
  void countsEmptyMergesTowardsTheBound() {
    String text = "x-a: &a\n" + "  <<:\n".repeat(1500) + "queues:\n" + "  <<: *a\n".repeat(1500);

    assertThatThrownBy(() -> read(text)).hasMessageContaining("too large");
  }

  @Test
  void boundsWhatAliasesExpandTo() {
    StringBuilder text = new StringBuilder("x-0: &a0 {}\n");
    for (int i = 1; i < 10; i++) {
      text.append(
          "x-%1$d: &a%1$d {<<: %2$s}\n".formatted(i, Collections.nCopies(30, "*a" + (i - 1))));
    }

    assertThatThrownBy(() -> read(text + "queues: *a9")).hasMessageContaining("too large");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "null", "<<", "“a”", " a: #'\"\\\t\r\n", "\u001B\u0085\u2028\uFEFF\uFFFF😀"})
  void readsWhatTheWriterWrites(String text) {
    ObjectNode file = Json.object();
    file.withObject("/queues/a/tags").put(text, text);

    assertThat(read(YamlWriter.text(file)).getFirst().getQueue().getTags().getEntriesMap())
        .isEqualTo(Map.of(text, text));
  }
}
