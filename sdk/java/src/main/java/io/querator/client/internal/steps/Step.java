package io.querator.client.internal.steps;

/// One call of a step.
///
/// @param attempts the number of errors after which the step is rejected, or zero for no limit
/// @param author the class of the application's lambda, whose loader can find the step's exceptions
public record Step<R>(Scope scope, String name, Class<R> type, int attempts, Class<?> author) {
  @Override
  public String toString() {
    return scope.describe("step", name);
  }
}
