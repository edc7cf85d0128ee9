/// How the modes before 0.6 treat a step's error that the handler catches. This is not part of the
/// API, and its behaviour is frozen.
///
/// Those modes store a copy of the error, and infer from the handler's next actions whether the
/// step should run again. Start with `LegacyErrors`, which sees the worker only through `Host`.
@NullMarked
package io.querator.client.work.legacy;

import org.jspecify.annotations.NullMarked;
