package io.querator.client.text;

import java.io.IOException;

/// The input has bytes that are invalid in its encoding, or the character NUL. The message is meant
/// to follow the name of the file.
public final class NotTextException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long line;
  private final String charset;
  private final boolean isNul;

  NotTextException(long line, String charset, boolean isNul) {
    this.line = line;
    this.charset = charset;
    this.isNul = isNul;
  }

  /// The number of the first line that is not text, from 1.
  public long line() {
    return line;
  }

  /// The encoding in which the input was read.
  public String charset() {
    return charset;
  }

  /// Whether the line has a NUL, as binary files and UTF-16 without a byte order mark do.
  public boolean isNul() {
    return isNul;
  }

  @Override
  public String getMessage() {
    return "is not text in UTF-8: save it in that encoding";
  }

  /// Leaves out the name of the class, which tells a user nothing.
  @Override
  @SuppressWarnings("OverrideThrowableToString")
  public String toString() {
    return "line " + line + " " + getMessage();
  }
}
