package io.querator.storage.item;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.StorageException;
import io.querator.storage.encoding.StoredJson;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ExtraJsonTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void readsAndWritesTheStoredNameOfEveryField() {
    byte[] stored =
        json(
            """
            {'origin':'o','first_leased_at_micros':1,'produced_at_micros':2,'error':'e','redriven_to':'r',\
            'chain':{'ending':{}},'dead_from':'f','dead_reason':'why','isolated_attempt':3,'dead_attempts':4,\
            'dead_at_micros':5,'releases':6,'priority':1,'tenant':'t','group':'g','unique_key':'u',\
            'headers':{'h':''},'trace_header':'x','deduplication_id':'d',\
            'attributes':[{'name':'n','type':'String','value':''}],'alias':'a','alias_at_micros':7}\
            """);
    ItemExtra extra =
        new ItemExtra(
            Map.of("h", ""),
            "o",
            "e",
            new ItemExtra.Death("f", "why", 5, 4),
            "r",
            6,
            new ItemFlow(1, "t", "g", "u"),
            3,
            new ItemAttributes(List.of(new ItemAttributes.Attribute("n", "String", "")), "x", "d"),
            new FirstTimes(1, 2),
            ItemChain.NONE.with(ItemChain.Ending.completed("")),
            new ItemAlias("a", 7));

    assertThat(ItemExtra.decode(stored)).isEqualTo(extra);
    assertThat(extra.encode()).isEqualTo(stored);
    assertThat(ItemExtra.of(Map.of()).encode()).isNull();
  }

  @Test
  void streamsAChainAsDataBindingWouldConvertIt() {
    for (int i = 0; i < 300; i++) {
      ItemExtra extra = ItemExtra.NONE.with(chain());
      byte[] bound =
          ("{\"chain\":" + new String(StoredJson.write(extra.chain()), UTF_8) + "}")
              .getBytes(UTF_8);

      assertThat(extra.encode()).isEqualTo(bound);
      assertThat(ItemExtra.decode(bound)).isEqualTo(extra);
    }
  }

  @Test
  void skipsUnknownFieldsAndNulls() {
    ItemExtra extra =
        ItemExtra.decode(
            json(
                """
                {'later': {'error': 'no'}, 'chain': {'later': [{'part': {}}], 'send': null,
                 'ending': {'later': {'reason': 'no'}, 'result': 'r'}}, 'origin': 'o'}
                """));

    assertThat(extra)
        .isEqualTo(
            new ItemExtra(Map.of(), "o", "", ItemExtra.Death.NONE)
                .with(ItemChain.NONE.with(ItemChain.Ending.completed("r"))));
  }

  @Test
  void aMoveKeepsTheOriginAndUnknownFieldsAndAddsItsReleases() {
    ItemExtra moved =
        new ItemExtra(Map.of("ignored", "h"), "second", "new", ItemExtra.Death.NONE).released(2);

    assertThat(moved.addTo(json("{'origin':'first','later':[1],'error':'old','releases':1}")))
        .isEqualTo(json("{'origin':'first','later':[1],'error':'new','releases':3}"));
    assertThat(moved.addTo(null)).isEqualTo(json("{'origin':'second','error':'new','releases':2}"));
  }

  @Test
  void reportsDamagedJson() {
    for (String damaged :
        List.of("", "[]", "7", "{'origin':'o'", "{'chain':[]}", "{'releases':'x'}")) {
      assertThatThrownBy(() -> ItemExtra.decode(json(damaged)), damaged)
          .isInstanceOf(StorageException.Corrupt.class);
    }
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private ItemChain chain() {
    ItemChain.Dedup unique =
        flag() ? null : new ItemChain.Dedup(text(), number(), flag(), number(), text(), flag());
    return new ItemChain(
        flag() ? null : new ItemChain.Parent(text(), text(), text()),
        flag()
            ? null
            : new ItemChain.Part(number(), number(), count(), flag(), some(text()), some(text())),
        flag()
            ? null
            : new ItemChain.Split(
                count(),
                text(),
                9,
                2,
                count(),
                count(),
                some(text()),
                flag(),
                text(),
                PartTargets.of(9, List.of(1L, 2L))),
        some(new ItemChain.Failure(count(), number(), text())),
        flag() ? null : new ItemChain.Ending(text(), text()),
        flag() ? null : new ItemChain.Send(text(), number(), count(), number(), unique, flag()),
        some(new ItemChain.Event(text(), number(), count(), text(), count(), number())),
        flag() ? null : new ItemChain.Wait(number(), some(text())),
        flag(),
        some(text()),
        flag() ? null : new ItemChain.Handler(text(), text(), flag()),
        flag() ? null : new ItemChain.FailedJob(text(), text(), text(), flag(), count()),
        count(),
        count());
  }

  private <T> List<T> some(T value) {
    return flag() ? List.of() : List.of(value, value);
  }

  private String text() {
    return flag() ? "" : "\"ä\\\n😀" + random.nextInt();
  }

  private long number() {
    return flag() ? 0 : random.nextLong();
  }

  private int count() {
    return random.nextInt(4);
  }

  private boolean flag() {
    return random.nextInt(3) == 0;
  }
}
