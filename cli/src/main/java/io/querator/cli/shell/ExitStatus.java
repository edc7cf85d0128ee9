package io.querator.cli.shell;

/// The exit statuses of the process.
public final class ExitStatus {
  /// Success, which includes an orderly stop after SIGTERM or SIGINT.
  public static final int OK = 0;

  /// A general failure, such as a rejected request, an I/O error or a failed check.
  public static final int FAILED = 1;

  /// The arguments or settings are wrong.
  public static final int USAGE = 2;

  /// The command failed after it had done a part of its work.
  public static final int PARTLY = 3;

  /// The API key is missing or unknown, or lacks the permission.
  public static final int KEY = 4;

  /// No node responded, or the failure is temporary.
  public static final int TRY_AGAIN = 5;

  /// A program under `querator work` rejects its item. This is `EX_DATAERR` of sysexits.h.
  public static final int REJECTED = 65;

  /// A second Ctrl-C ended the process immediately.
  public static final int FORCED = 130;

  /// The reader of stdout has closed the pipe. Shells report SIGPIPE with the same status.
  public static final int PIPE_CLOSED = 141;

  private ExitStatus() {}

  /// Returns the status of a command that was to change `all` items, and has changed `done`.
  public static int of(long done, long all) {
    if (done >= all) {
      return OK;
    }
    return done == 0 ? FAILED : PARTLY;
  }
}
