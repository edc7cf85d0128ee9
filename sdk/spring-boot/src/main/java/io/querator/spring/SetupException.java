package io.querator.spring;

import java.util.function.Supplier;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/// A mistake in the application's properties or handlers, which fails the start.
final class SetupException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  SetupException(Object subject, Throwable cause) {
    super(subject + ": " + cause.getMessage(), cause);
  }

  /// Runs an action, and names the property or method `subject` as the reason for its failure.
  static <T> T naming(Object subject, Supplier<T> action) {
    try {
      return action.get();
    } catch (RuntimeException e) {
      throw new SetupException(subject, e);
    }
  }

  /// Makes Spring Boot print the message instead of a stack trace.
  static final class Analyzer extends AbstractFailureAnalyzer<SetupException> {
    @Override
    protected FailureAnalysis analyze(Throwable failure, SetupException cause) {
      return new FailureAnalysis(cause.getMessage(), null, cause);
    }
  }
}
