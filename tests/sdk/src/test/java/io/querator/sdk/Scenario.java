package io.querator.sdk;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/// A test that every [Sdk] must pass.
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "{0}")
@ArgumentsSource(Scenario.Sdks.class)
@Execution(ExecutionMode.CONCURRENT)
@interface Scenario {
  /// The scenarios of such a class run with the workers that have child processes, and no others.
  @Retention(RetentionPolicy.RUNTIME)
  @interface InChildProcesses {}

  final class Sdks implements ArgumentsProvider {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      boolean processes =
          context.getRequiredTestClass().isAnnotationPresent(InChildProcesses.class);
      return Stream.of(Sdk.values())
          .filter(sdk -> sdk.hasProcesses() == processes)
          .map(Arguments::of);
    }
  }
}
