package io.querator.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Makes a bean's method run when a job has died or was cancelled. The method takes `Failed<P>`,
/// where `P` is the payload of an [OnJob] method, and optionally an `Item<?>` for its own steps.
///
/// Set either [#undoes] or [#resumable], because neither is a safe default.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnJobFailure {
  /// Whether the method undoes steps. A failed job can then be restarted, but not resumed.
  boolean undoes() default false;

  /// Whether the method undoes no steps, so that a redrive may resume the failed job.
  boolean resumable() default false;
}
