package io.querator.queue.loop;

import io.querator.queue.Command;
import io.querator.queue.CommitWatch;
import io.querator.queue.Outcome;
import io.querator.queue.Outcome.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A submitted command with the future of its outcome. Shared by the caller and the partition loop.
///
/// Either the loop takes the command or the caller withdraws it, but never both.
public final class Submission<R> {
  public final Command<R> command;
  public final long deadline;

  /// See [Command#items].
  final int items;

  /// See [Command#bytes].
  public final long bytes;

  public final CompletableFuture<Outcome<R>> outcome = new CompletableFuture<>();

  /// Null unless the caller is traced.
  final @Nullable CommitWatch watch = CommitWatch.current();

  /// When the command was submitted, by [System#nanoTime()], or 0 if the caller is not traced.
  final long offeredNanos = watch == null ? 0 : System.nanoTime();

  private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);

  /// The result so far of a command that takes several turns. Only the loop uses it.
  private @Nullable R partial;

  private enum State {
    QUEUED,
    TAKEN,
    WITHDRAWN
  }

  /// @param deadline microseconds since 1970; execution does not start after this time
  public Submission(Command<R> command, long deadline) {
    this.command = command;
    this.deadline = deadline;
    items = command.items();
    bytes = command.bytes();
  }

  /// Claims the command for the loop. Returns false if the caller has withdrawn it.
  boolean take() {
    return state.compareAndSet(State.QUEUED, State.TAKEN);
  }

  /// Whether the command has been neither taken nor withdrawn.
  public boolean isQueued() {
    return state.get() == State.QUEUED;
  }

  /// Withdraws the command, so that it is never executed.
  ///
  /// @return false if the loop has already taken the command
  public boolean withdraw() {
    return state.compareAndSet(State.QUEUED, State.WITHDRAWN);
  }

  /// Returns what is left to execute.
  public Command<R> remaining() {
    return partial == null ? command : command.continued();
  }

  /// Records that a part of the command was committed. From now on the command is continued even
  /// after its deadline, and its outcome is unknown if it fails.
  public void partlyDone(R value) {
    partial = combined(value);
  }

  private R combined(R value) {
    return partial == null ? value : command.combine(partial, value);
  }

  /// Reports that the command was executed and committed.
  public void done(R value) {
    outcome.complete(new Outcome.Done<>(combined(value)));
  }

  /// Reports that the command was not executed.
  void refuse(Reason reason) {
    outcome.complete(partial == null ? new Outcome.NotExecuted<>(reason) : new Outcome.Unknown<>());
  }

  /// Rejects the command if its deadline has passed.
  ///
  /// @return whether the command was rejected
  boolean refuseIfLate(long now) {
    boolean late = deadline <= now && partial == null;
    if (late) {
      refuse(Reason.TIMEOUT);
    }
    return late;
  }

  /// Reports that the partition stopped serving while it was executing the command.
  ///
  /// @param mayHaveCommitted whether the command's changes may have been committed
  void interrupt(boolean mayHaveCommitted, Reason reason) {
    if (mayHaveCommitted) {
      outcome.complete(new Outcome.Unknown<>());
    } else {
      refuse(reason);
    }
  }

  /// Reports that the database rejected the command's data.
  void refuseData(String message) {
    outcome.complete(partial == null ? new Outcome.Refused<>(message) : new Outcome.Unknown<>());
  }
}
