package io.querator.cli.shell;

import org.jspecify.annotations.Nullable;

/// An operation on a trial cluster has failed. The message is written for the user.
public final class TrialException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TrialException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
