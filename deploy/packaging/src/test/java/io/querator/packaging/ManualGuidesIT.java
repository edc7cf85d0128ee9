package io.querator.packaging;

/// The guides that no other class runs.
final class ManualGuidesIT extends ManualPages {}
