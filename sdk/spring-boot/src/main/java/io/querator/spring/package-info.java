/// The Spring Boot starter. Read [io.querator.spring.OnJob] and [io.querator.spring.Jobs] first. It
/// uses only the public classes of the client, whose worker owns all threads.
@NullMarked
package io.querator.spring;

import org.jspecify.annotations.NullMarked;
