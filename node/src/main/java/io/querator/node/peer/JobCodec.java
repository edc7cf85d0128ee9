package io.querator.node.peer;

import io.querator.cluster.WireNumbers;
import io.querator.node.peer.message.Wire;
import io.querator.queue.ItemId;
import io.querator.queue.Outcome;
import io.querator.service.job.Job;
import io.querator.service.job.JobQuery;
import io.querator.service.routing.PartitionSlot;
import java.util.HashMap;
import java.util.Map;

/// Converts lookups of jobs to and from the messages of `peer.proto`.
final class JobCodec {
  private static final WireNumbers<Job.Stage> STAGES =
      new WireNumbers<>(
          Job.Stage.class,
          stage ->
              switch (stage) {
                case UNFINISHED -> Wire.LocatedJob.Stage.UNFINISHED_VALUE;
                case REDRIVEN -> Wire.LocatedJob.Stage.REDRIVEN_VALUE;
                case DYING -> Wire.LocatedJob.Stage.DYING_VALUE;
                case COMPLETED -> Wire.LocatedJob.Stage.COMPLETED_VALUE;
                case DEAD -> Wire.LocatedJob.Stage.DEAD_VALUE;
                case CANCELLED -> Wire.LocatedJob.Stage.CANCELLED_VALUE;
              });

  private JobCodec() {}

  static Wire.LocateJobs message(PartitionSlot slot, JobQuery query, long timeoutMicros) {
    return Wire.LocateJobs.newBuilder()
        .setPartition(QueueCodec.message(slot.queue(), slot.key()))
        .addAllIds(query.ids().stream().map(ItemId::toString).toList())
        .setAlias(query.alias())
        .setScans(query.scans())
        .setFailsOnDamage(query.failsOnDamage())
        .setTimeout(timeoutMicros)
        .build();
  }

  static JobQuery query(Wire.LocateJobs message) {
    return new JobQuery(
        message.getIdsList().stream().map(QueueCodec::id).toList(),
        message.getAlias(),
        message.getScans(),
        message.getFailsOnDamage());
  }

  static Wire.CommandOutcome message(Outcome<Map<ItemId, Job>> outcome) {
    return QueueCodec.message(outcome, JobCodec::found);
  }

  private static Wire.CommandOutcome found(Map<ItemId, Job> jobs) {
    Wire.CommandOutcome.Builder message = Wire.CommandOutcome.newBuilder().setDone(true);
    jobs.forEach((id, job) ->
        message
            .addJobsBuilder()
            .setRequestedId(id.toString())
            .setId(job.id().toString())
            .setOrigin(job.origin().toString())
            .setStageValue(STAGES.of(job.stage()))
            .setPlacedAt(job.placedAt())
            .setAliasedAt(job.aliasedAt()));
    return message.build();
  }

  static Map<ItemId, Job> jobs(PartitionSlot slot, Wire.CommandOutcome message) {
    Map<ItemId, Job> jobs = new HashMap<>();
    for (Wire.LocatedJob job : message.getJobsList()) {
      jobs.put(
          QueueCodec.id(job.getRequestedId()),
          new Job(
              slot,
              QueueCodec.id(job.getId()),
              QueueCodec.id(job.getOrigin()),
              STAGES.constant(job.getStageValue(), Job.Stage.UNFINISHED),
              job.getPlacedAt(),
              job.getAliasedAt()));
    }
    return jobs;
  }
}
