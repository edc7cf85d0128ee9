package io.querator.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/// Replaces the node of a `@SpringBootTest` with a `FakeNode` bean. Jobs run only when the test
/// calls the [FakeWorker].
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Import(FakeWorker.Beans.class)
public @interface AutoConfigureFakeNode {}
