/// What batching gains and tracing costs, on the running node at `QUERATOR_URL`.
@NullMarked
package io.querator.benchmarks.sdk;

import org.jspecify.annotations.NullMarked;
