package io.querator.spring;

/// A transaction has committed, but no node has confirmed a job that was enqueued in it. Do not
/// repeat the transaction. The outbox prevents this, because it stores the job with the commit.
public final class JobNotSentException extends RuntimeException {
  private static final long serialVersionUID = 1;

  JobNotSentException(String message, Throwable cause) {
    super(message, cause);
  }
}
