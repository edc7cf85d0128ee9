package io.querator.storage.login;

import io.querator.storage.url.PasswordSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A source of passwords that keeps its connections from repeating one that a server has refused,
/// because some providers ban an address after a few failed logins. Thread-safe.
public final class LoginBackoff implements PasswordSource {
  private final PasswordSource source;
  private final LongSupplier nanoTime;
  private final Map<String, LoginAttempts> accounts;
  private final AtomicReference<@Nullable String> latest = new AtomicReference<>();

  LoginBackoff(PasswordSource source, LongSupplier nanoTime) {
    this(source, nanoTime, new ConcurrentHashMap<>());
  }

  private LoginBackoff(
      PasswordSource source, LongSupplier nanoTime, Map<String, LoginAttempts> accounts) {
    this.source = source;
    this.nanoTime = nanoTime;
    this.accounts = accounts;
  }

  /// Returns `source` itself if it is a back-off already, so that its users share the pauses.
  public static LoginBackoff of(PasswordSource source) {
    return source instanceof LoginBackoff shared
        ? shared
        : new LoginBackoff(source, System::nanoTime);
  }

  /// Returns a back-off for the passwords of `other`, which shares its pauses with this one.
  public LoginBackoff sharedWith(PasswordSource other) {
    return new LoginBackoff(other, nanoTime, accounts);
  }

  @Override
  public @Nullable String current() {
    String password = source.current();
    if (latest.getAndSet(password) instanceof String before && !before.equals(password)) {
      // A rotation that is undone brings back a password that was refused in between.
      accounts.values().forEach(attempts -> attempts.forget(password));
    }
    return password;
  }

  /// @param account names the user and the host, because a standby may get a new password late
  public LoginAttempts attempts(String account) {
    return accounts.computeIfAbsent(account, _ -> new LoginAttempts(nanoTime));
  }
}
