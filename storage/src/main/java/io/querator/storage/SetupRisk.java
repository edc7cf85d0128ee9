package io.querator.storage;

/// A setting or state of the database that does no harm now, but will later, for example in a
/// backup or a switchover.
///
/// @param kind the kind of the finding that `querator doctor` shows
public record SetupRisk(String kind, String cause, String remedy) {}
