package io.querator.packaging;

import org.junit.jupiter.api.Tag;

/// The pages for operators whose examples need only one node and a queue.
@Tag("long")
final class ManualOperationsIT extends ManualPages {
  /// `doctor` reads the ownership table, which lists a new partition as served only after a further
  /// Raft commit.
  private static final String ALL_PARTITIONS_SERVED =
      """
      curl -fs "$QUERATOR_URL/cluster" | jq -n -e 'input.partitions | all(.state == "serving")'\
      """;

  @Override
  void prepare(Walkthrough reader, String page) {
    reader.startNode();
    reader.shell().run("querator queues create email-queue");
    reader.shell().repeat(ALL_PARTITIONS_SERVED);
  }
}
