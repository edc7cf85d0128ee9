package io.querator.client.work;

/// How many attempts of a worker have ended in each way; see [Ending.Kind].
public record Summary(long completed, long retried, long released, long rejected, long lost) {
  static final Summary NONE = new Summary(0, 0, 0, 0, 0);

  Summary plus(Ending.Kind kind) {
    return switch (kind) {
      case COMPLETED -> new Summary(completed + 1, retried, released, rejected, lost);
      case RETRIED -> new Summary(completed, retried + 1, released, rejected, lost);
      case RELEASED -> new Summary(completed, retried, released + 1, rejected, lost);
      case REJECTED -> new Summary(completed, retried, released, rejected + 1, lost);
      case LOST -> new Summary(completed, retried, released, rejected, lost + 1);
    };
  }
}
