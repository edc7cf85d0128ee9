package io.querator.node.access;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;

import io.querator.access.KeyText;
import io.querator.client.text.TextReader;
import io.querator.node.config.AccessSettings;
import io.querator.node.config.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [KeyRules] that the node's settings define. Thread-safe.
///
/// An incoming call rereads the admin key file if the last read is more than a few seconds old. An
/// unusable file leaves the keys unchanged, so no call fails while the file is being replaced.
public final class SettingKeys implements KeyRules {
  private static final Logger log = LoggerFactory.getLogger(SettingKeys.class);
  private static final Duration LOOK = Duration.ofSeconds(5);

  /// How long other calls wait for a read of the file, in case the file system hangs.
  private static final Duration READING_MAX = Duration.ofSeconds(2);

  private final AccessSettings settings;
  private final InstantSource clock;
  private final @Nullable Path file;

  private final AtomicReference<Reading> lastReading;

  private volatile Admins admins;

  /// The hashes of the admin keys, as a set and by their [KeyText#locator].
  private record Admins(Set<String> hashes, Map<String, String> byLocator) {
    Admins(Set<String> hashes) {
      this(hashes, hashes.stream().collect(toMap(KeyText::locator, hash -> hash, (a, _) -> a)));
    }
  }

  /// One call reads the file, and concurrent calls wait for it, because the cached keys may be
  /// arbitrarily old after an idle period.
  private record Reading(Instant begunAt, CompletableFuture<Boolean> ended) {}

  /// @throws IOException if the file of admin keys cannot be read
  /// @throws IllegalArgumentException if the file is empty or contains an invalid key
  public SettingKeys(AccessSettings settings, InstantSource clock) throws IOException {
    this.settings = settings;
    this.clock = clock;
    lastReading =
        new AtomicReference<>(
            new Reading(clock.instant(), CompletableFuture.completedFuture(true)));
    file = settings.adminKeyFile();
    Secret key = settings.adminKey();
    admins = new Admins(file != null ? read(file) : key == null ? Set.of() : hashes(key.reveal()));
  }

  private static Set<String> read(Path file) throws IOException {
    return hashes(TextReader.read(file));
  }

  private static Set<String> hashes(String keys) {
    Set<String> hashes =
        keys.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .map(SettingKeys::hash)
            .collect(Collectors.toUnmodifiableSet());
    if (hashes.isEmpty()) {
      throw new IllegalArgumentException("there is no key in it");
    }
    return hashes;
  }

  private static String hash(String key) {
    if (!KeyText.isKey(key)) {
      throw new IllegalArgumentException("a key " + KeyText.FORM_TEXT);
    }
    return KeyText.hash(key);
  }

  @Override
  public boolean needed() {
    return settings.keysNeeded();
  }

  @Override
  public boolean isAdmin(String hash) {
    return freshAdmins().hashes().contains(hash);
  }

  @Override
  public Optional<String> adminHash(String locator) {
    return Optional.ofNullable(freshAdmins().byLocator().get(locator));
  }

  private Admins freshAdmins() {
    if (file != null) {
      awaitFresh(file);
    }
    return admins;
  }

  private void awaitFresh(Path changing) {
    Reading last = requireNonNull(lastReading.get());
    Instant now = clock.instant();
    if (now.isAfter(last.begunAt().plus(LOOK))) {
      CompletableFuture<Boolean> ended =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(false, READING_MAX.toMillis(), TimeUnit.MILLISECONDS);
      if (lastReading.compareAndSet(last, new Reading(now, ended))) {
        readAgain(changing, now);
      }
      ended.complete(true);
    }
    requireNonNull(lastReading.get()).ended().join();
  }

  private void readAgain(Path changing, Instant begunAt) {
    try {
      Set<String> found = read(changing);
      // Discard the result if this read hung and a newer read has started.
      if (requireNonNull(lastReading.get()).begunAt().equals(begunAt)) {
        admins = new Admins(found);
      }
    } catch (IOException | IllegalArgumentException e) {
      log.atError()
          .addKeyValue("file", changing)
          .addKeyValue("reason", e.getMessage())
          .log("cannot reload the admin key file; keeping the previous keys");
    }
  }

  @Override
  public boolean scopedReachSystem() {
    return settings.scopedKeysReachSystem();
  }
}
