package io.querator.storage.sql.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
    LoginBackoff.Login<String> login =
        _ -> {
          attempts.add(second);
          throw new SQLException("refused");
        };
    assertThatThrownBy(() -> logins.logIn(host, login, _ -> isWrongPassword)).hasMessage("refused");
  }

  @Test
  void repeatsARefusedPasswordAfterGrowingPauses() {
    for (; second < 200; second++) {
      failToLogIn("a", true);
    }

    assertThat(attempts).containsExactly(0, 2, 6, 14, 30, 62, 122, 182);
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
}
