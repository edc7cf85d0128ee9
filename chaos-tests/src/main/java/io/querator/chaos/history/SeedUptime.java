package io.querator.chaos.history;

/// The time for which one process of a seed node was seen to serve with small Raft log files.
///
/// @param compactions how often it compacted its Raft log in that time
public record SeedUptime(Span span, String node, int compactions) implements Entry.Operations {}
