package io.querator.benchmarks.sqs;

/// What the benchmark measures, in the order of its report.
enum Side {
  NATIVE("Querator, native JSON"),
  JSON("Querator, SQS JSON"),
  SIGNED("Querator, SQS JSON, signed"),
  QUERY("Querator, SQS Query"),
  FIFO("Querator, SQS FIFO, " + JsonWire.FIFO_GROUPS + " groups"),
  ELASTICMQ("ElasticMQ in memory"),
  ELASTICMQ_PERSISTENT("ElasticMQ with persistence"),
  LATE_SHALLOW("Querator, late deletes, shallow"),
  LATE_DEEP("Querator, late deletes, deep");

  private final String label;

  Side(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }
}
