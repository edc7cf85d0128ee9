package io.querator.storage.mongo.connection;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.mongodb.MongoCredential;
import io.querator.storage.mongo.MongoSettings;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MongoUrlTest {
  @Test
  void readsEveryPartOfAUrl() {
    MongoUrl url =
        MongoUrl.parse(
            "mongodb://us%40er:p%3Aw@a.example:27017,b.example/my-queues?replicaSet=rs0&tls=true");

    assertThat(url.database()).isEqualTo("my-queues");
    assertThat(url.options()).isEqualTo(Map.of("replicaSet", "rs0"));
    assertThat(url).hasToString("mongodb://a.example:27017,b.example/my-queues");
  }

  @Test
  void doesNotAskDnsToReadAUrl() {
    MongoUrl url = MongoUrl.parse("mongodb+srv://u:p@queues.invalid/?retryWrites=true&w=majority");

    assertThat(url).hasToString("mongodb+srv://queues.invalid/querator");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "postgres://h/d",
        "mongodb:///d",
        "mongodb://u:s3cret@/d",
        "mongodb://u:s3cret%41%@h/d",
        "mongodb://u:s3/cret@h/d",
        "mongodb://u:s3cret@h/d?w=1",
        "mongodb://u:s3cret@h/d?W=majority&journal=false",
        "mongodb://u:s3cret@h/d?loadBalanced=true",
        "mongodb://u:s3cret@h/d?tlsCRLFile=/s3cret"
      })
  void refusesOthersWithoutRepeatingThem(String url) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MongoSettings.of(url))
        .satisfies(e -> assertThat(e.getMessage()).doesNotContain("s3", "cret").isNotBlank())
        .withNoCause();
  }

  @Test
  void keepsAReadPreferenceFromTheDriver() {
    MongoSettings settings =
        MongoSettings.of("mongodb://h/?replicaSet=rs0&readPreference=secondaryPreferred");

    assertThat(Connections.connectionString(settings).getReadPreference()).isNull();
    assertThat(settings.passedOver()).containsExactly("readPreference");
  }

  @Test
  void aUserWithoutAPasswordIsNobody() {
    MongoSettings settings =
        new MongoSettings("main", "mongodb://h/d", "me", null, null, 8, Duration.ofSeconds(10));

    assertThat(Connections.connectionString(settings).getCredential()).isNull();
  }

  /// As the driver understands it.
  private static MongoCredential credential(String url, String user, String password) {
    MongoSettings settings =
        new MongoSettings("main", url, user, password, null, 8, Duration.ofSeconds(10));
    return requireNonNull(Connections.connectionString(settings).getCredential());
  }

  @ParameterizedTest
  @CsvSource({
    "mongodb://h/d?authSource=there, there",
    "mongodb://h/?authSource=there, there",
    "mongodb://other:x@h/d?authSource=there, there",
    "mongodb://other:x@h/d, d",
    "mongodb://other:x@h, admin",
    "mongodb://h/d, admin",
    "mongodb://h, admin",
    "mongodb://h/d?authMechanism=SCRAM-SHA-256, admin",
  })
  void looksForTheUserWhereTheUrlSays(String url, String source) {
    String password = "/ ? # @ : % & = + \" ' \\ $ ü 漢";

    MongoCredential credential = credential(url, "me@x", password);

    assertThat(credential.getSource()).isEqualTo(source);
    assertThat(credential.getUserName()).isEqualTo("me@x");
    assertThat(credential.getPassword()).isEqualTo(password.toCharArray());
  }

  @Test
  void settingsHidePasswords() {
    MongoSettings settings =
        new MongoSettings(
            "main", "mongodb://u:one@h/shop", "u", "two", null, 8, Duration.ofSeconds(10));

    assertThat(settings.toString())
        .contains("mongodb://h", "database=shop")
        .doesNotContain("one", "two");
  }

  @Test
  void settingsPreferTheirDatabaseToThatOfTheUrl() {
    assertThat(with("other", 8, Duration.ofSeconds(10)).usedDatabase()).isEqualTo("other");
  }

  @Test
  void settingsRefuseWhatIsOutOfRange() {
    for (String database : new String[] {"", "a b", "a.b", "$x", "x".repeat(39)}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> with(database, 8, Duration.ofSeconds(10)));
    }
    for (int connections : new int[] {0, 1, -1, 1_001}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> with(null, connections, Duration.ofSeconds(10)));
    }
    for (Duration timeout : new Duration[] {Duration.ofMillis(999), Duration.ofMinutes(6)}) {
      assertThatIllegalArgumentException().isThrownBy(() -> with(null, 8, timeout));
    }
  }

  private static MongoSettings with(@Nullable String database, int connections, Duration timeout) {
    return new MongoSettings("main", "mongodb://h/d", null, null, database, connections, timeout);
  }
}
