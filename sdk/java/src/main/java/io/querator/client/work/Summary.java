package io.querator.client.work;

/// How many attempts of a worker have ended in each way; see [Ending.Kind].
public record Summary(long completed, long retried, long released, long rejected, long lost) {}
