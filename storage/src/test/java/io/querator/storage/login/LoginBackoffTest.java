package io.querator.storage.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.querator.storage.sql.SqlLogins;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LoginBackoffTest {
  private final List<Integer> attempts = new ArrayList<>();
  private String password = "old";
  private int second;
  private final LoginBackoff logins =
      new LoginBackoff(() -> password, () -> TimeUnit.SECONDS.toNanos(second));

  private void failToLogIn(String host, boolean isWrongPassword) {
    SqlLogins.Login<String> login =
        _ -> {
          attempts.add(second);
          throw new SQLException("refused");
        };
    assertThatThrownBy(
            () -> new SqlLogins("app", logins, null, _ -> isWrongPassword).logIn(host, login))
        .hasMessage("refused");
  }

  @Test
  void repeatsARefusedPasswordAfterGrowingPauses() {
    for (; second < 300; second++) {
      failToLogIn("a", true);
    }

    assertThat(attempts).containsExactly(0, 10, 130, 250);
  }

  @Test
  void triesAnotherHostOrPasswordAtOnce() {
    failToLogIn("a", true);
    failToLogIn("b", true);
    password = "new";
    failToLogIn("a", true);

    assertThat(attempts).hasSize(3);
  }

  @Test
  void doesNotPauseAfterOtherErrors() {
    failToLogIn("a", false);
    failToLogIn("a", false);

    assertThat(attempts).hasSize(2);
  }

  @Test
  void sharesAPauseOnlyForTheSamePassword() throws SQLException {
    LoginBackoff other = logins.sharedWith(() -> null);
    failToLogIn("a", true);

    String accepted = new SqlLogins("app", other, "new", _ -> true).logIn("a", _ -> "session");

    assertThat(accepted).isEqualTo("session");
    assertThatThrownBy(
            () -> new SqlLogins("app", other, "old", _ -> true).logIn("a", _ -> "session"))
        .hasMessage("refused");
  }

  @Test
  void doesNotProlongAPauseForSimultaneousRefusals() {
    failToLogIn("a", true);
    logins.attempts("app@a").refused(password, new SQLException("refused"));

    second = 10;
    failToLogIn("a", true);

    assertThat(attempts).containsExactly(0, 10);
  }

  @Test
  void triesAnEarlyPasswordAgainOnceThePreviousOneIsReplaced() {
    password = "new";
    failToLogIn("a", true);

    logins.attempts("app@a").replaced("old");
    failToLogIn("a", true);

    assertThat(attempts).hasSize(2);
  }

  @Test
  void triesARestoredPasswordAtOnce() {
    for (String next : List.of("old", "new", "old")) {
      password = next;
      failToLogIn("a", true);
    }

    assertThat(attempts).hasSize(3);
  }
}
