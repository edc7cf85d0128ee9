package io.querator.packaging;

/// The README's tour, and the pages for new users.
final class ManualGettingStartedIT extends ManualPages {}
