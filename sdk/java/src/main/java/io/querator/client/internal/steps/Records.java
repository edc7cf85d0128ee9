package io.querator.client.internal.steps;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.Limits;
import io.querator.client.QueratorException;
import io.querator.client.Text;
import io.querator.client.internal.base.Log;
import io.querator.client.internal.base.Outputs;
import io.querator.client.internal.base.Throwables;
import io.querator.client.internal.transport.Failures;
import io.querator.client.internal.values.Json;
import io.querator.client.internal.values.JsonFields;
import io.querator.client.internal.values.JsonValues;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.work.GiveBack;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads, caches and writes the checkpoints of one [Attempt]. Thread-safe.
///
/// A failed call ends the attempt. The handler must not mistake a failed write for a failed step,
/// and compensate for work that has succeeded.
public final class Records {
  static final int NAME_BYTES_MAX = 256;
  public static final int COUNT_MAX = 10_000;
  public static final int TOTAL_BYTES_MAX = 16 << 20;

  public static final int SIGNAL_BYTES_MAX = 65_536;

  private static final Duration WRITE_PAUSE = Duration.ofMillis(200);

  final Trail trail = new Trail();

  private final Attempt attempt;
  private final Map<Key, Checkpoint> stored = new LinkedHashMap<>();
  private final Set<String> written = ConcurrentHashMap.newKeySet();
  private volatile boolean loaded;

  // How much of the allowance for steps is in use.
  private int count;
  private long bytes;

  /// Identifies a checkpoint. A signal and a step may have the same name.
  public record Key(boolean signal, String name) {
    public Key {
      if (name.isEmpty()
          || Text.utf8Bytes(Outputs.encodable("name", name)) > NAME_BYTES_MAX
          || Text.containsNul(name)) {
        throw new IllegalArgumentException(
            "the name of a step or signal must have 1 to 256 bytes and no NUL character, but is '"
                + name
                + "'");
      }
    }

    static Key ofStep(String name) {
      return new Key(false, name);
    }

    public static Key ofSignal(String name) {
      return new Key(true, name);
    }

    public static Key of(Checkpoint checkpoint) {
      return new Key(checkpoint.getSignal(), checkpoint.getName());
    }
  }

  Records(Attempt attempt) {
    this.attempt = attempt;
    loaded = attempt.leased.hasHasCheckpoints() && !attempt.leased.getHasCheckpoints();
  }

  /// Returns the name of a record that the SDK adds. A name that would be too long is hashed.
  static String fit(String prefix, String rest) {
    String name = prefix + rest;
    if (Text.utf8Bytes(name) <= NAME_BYTES_MAX) {
      return name;
    }
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
      return prefix + HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }

  public static boolean isSent(Checkpoint checkpoint) {
    return checkpoint.getSignal() && !checkpoint.getTimedOut();
  }

  /// A step that is looked up counts as reached.
  Optional<Checkpoint> find(Key key) {
    load();
    trail.reach(key);
    synchronized (this) {
      return Optional.ofNullable(stored.get(key));
    }
  }

  /// Reads a record that the SDK has written for itself.
  <V> Optional<V> find(Key key, Class<V> type) {
    return find(key).map(found -> Json.parseExactly(found.getValue(), type));
  }

  /// Returns the matching checkpoints. A node lists signals in the order of their arrival.
  List<Checkpoint> select(Predicate<Checkpoint> wanted) {
    load();
    synchronized (this) {
      return stored.values().stream().filter(wanted).toList();
    }
  }

  /// Returns what the attempt has read or written so far.
  public synchronized List<Checkpoint> cached() {
    return List.copyOf(stored.values());
  }

  /// Whether a node would refuse another step after those that are running.
  synchronized boolean isFull(int running) {
    return count + running >= COUNT_MAX || bytes >= TOTAL_BYTES_MAX;
  }

  boolean isLoaded() {
    return loaded;
  }

  /// Whether this attempt has written the checkpoint.
  boolean isFresh(Checkpoint checkpoint) {
    return written.contains(checkpoint.getName());
  }

  void load() {
    if (!loaded) {
      reload();
    }
  }

  /// Adds the checkpoints that are not cached yet, such as signals that have just arrived.
  void reload() {
    try {
      List<Checkpoint> all = attempt.store.checkpoints();
      synchronized (this) {
        for (Checkpoint one : all) {
          if (!stored.containsKey(Key.of(one))) {
            put(Key.of(one), one);
            if (!loaded) {
              trail.add(one);
            }
          }
        }
        loaded = true;
      }
    } catch (QueratorException e) {
      throw attempt.fail(e);
    }
  }

  private synchronized void put(Key key, Checkpoint checkpoint) {
    account(checkpoint, 1);
    account(stored.put(key, checkpoint), -1);
  }

  /// Forgets the records of a round that the node has discarded.
  synchronized void dropRound(String loop) {
    for (Checkpoint one :
        stored.values().stream().filter(any -> any.getLoop().equals(loop)).toList()) {
      account(stored.remove(Key.of(one)), -1);
      written.remove(one.getName());
      trail.reach(Key.of(one));
    }
  }

  private void account(@Nullable Checkpoint checkpoint, int sign) {
    // Signals have their own allowance.
    if (checkpoint != null && !isSent(checkpoint)) {
      count += sign;
      bytes += (long) sign * Text.utf8Bytes(checkpoint.getValue());
      assert count >= 0 && bytes >= 0 : "a record was subtracted twice";
    }
  }

  /// Stores a record of the SDK as JSON, and returns the checkpoint that is stored afterwards.
  Checkpoint write(QueueCheckpointRequest.Builder request, @Nullable Object value) {
    return write(request.setValue(encode(JsonValues.DEFAULT, request.getName(), value, "")));
  }

  /// Returns the JSON of the application's value, or rejects the job.
  ///
  /// @param carried a JSON object with further fields, or empty
  String encode(String name, @Nullable Object value, String carried) {
    return encode(attempt.rules.json(), name, value, carried);
  }

  private String encode(JsonValues values, String name, @Nullable Object value, String carried) {
    try {
      String json = values.storedText(value, attempt.rules.namedZones());
      return Outputs.storable(
          "a value",
          carried.isEmpty() ? json : JsonFields.merge(json, carried),
          Limits.STEP_BYTES_MAX);
    } catch (RuntimeException e) {
      throw unstorable(name, e);
    }
  }

  /// Stores a record that only explains how the attempt ends, so a failed call does not change
  /// that.
  void note(QueueCheckpointRequest.Builder request, @Nullable Object value) {
    Key key = Key.ofStep(request.getName());
    // The record must not take the last place from the step that it describes.
    if (find(key).isEmpty() && isFull(1)) {
      return;
    }
    attempt.checkNotClosed();
    try {
      put(key, attempt.store.write(request.setValue(Json.text(value)).build()));
    } catch (GiveBack simulatedCrash) {
      throw attempt.fail(simulatedCrash);
    } catch (RuntimeException e) {
      Log.aboutAttempt("cannot record why the attempt ends", attempt, Throwables.describe(e));
    }
  }

  Checkpoint write(QueueCheckpointRequest.Builder request) {
    try {
      Checkpoint checkpoint = writeWhileLeased(request.build());
      if (request.getRound() > 0 && checkpoint.getRound() != request.getRound()) {
        throw new IllegalStateException(
            "expected round %s for '%s', but the node has round %s"
                .formatted(request.getRound(), request.getName(), checkpoint.getRound()));
      }
      put(new Key(request.getTimedOut(), request.getName()), checkpoint);
      if (!request.getTimedOut()) {
        written.add(request.getName());
      }
      return checkpoint;
    } catch (QueratorException e) {
      throw e.details().containsKey("limit") ? unstorable(request.getName(), e) : attempt.fail(e);
    } catch (RuntimeException e) {
      throw attempt.fail(e);
    }
  }

  /// The job is rejected, because each further attempt would repeat the step and fail again.
  private Attempt.Unwind unstorable(String name, RuntimeException cause) {
    return attempt.reject(
        "the checkpoint '" + name + "' cannot be stored: " + cause.getLocalizedMessage());
  }

  private Checkpoint writeWhileLeased(QueueCheckpointRequest request) {
    while (true) {
      attempt.checkNotClosed();
      try {
        return attempt.store.write(request);
      } catch (QueratorException e) {
        if (!Failures.isPassing(e)
            || attempt.cancelled.isDone()
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LockSupport.parkNanos(WRITE_PAUSE.toNanos());
      }
    }
  }
}
