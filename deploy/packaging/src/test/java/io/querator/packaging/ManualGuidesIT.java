package io.querator.packaging;

import org.junit.jupiter.api.Tag;

/// The guides that no other class runs.
@Tag("long")
final class ManualGuidesIT extends ManualPages {}
