package io.querator.api.dead;

import io.querator.api.CallHandlers;
import io.querator.api.QueueLookup;
import io.querator.api.checkpoint.StepReruns;
import io.querator.api.field.Deadlines;
import io.querator.api.job.JobRoutes;
import io.querator.api.route.Routes;
import io.querator.client.Call;
import io.querator.service.wiring.NodeService;

/// Registers the calls about dead-letter queues and redrives.
public final class DeadLetterCalls {
  private DeadLetterCalls() {}

  public static void register(
      CallHandlers.Builder calls,
      NodeService service,
      QueueLookup queues,
      Routes routes,
      JobRoutes jobs,
      StepReruns reruns) {
    Deadlines deadlines = new Deadlines(service.clock());
    RedriveHandler redrive =
        new RedriveHandler(
            queues,
            deadlines,
            routes,
            jobs,
            reruns,
            service.redrives(),
            service.definitions(),
            service.stats());
    RedrivesHandler redrives = new RedrivesHandler(queues, deadlines, service.definitions());
    DeadLetterQueues deadQueues = new DeadLetterQueues(queues, deadlines, routes, service.items());
    DeadOverviewHandler overview =
        new DeadOverviewHandler(queues, deadlines, routes, service.stats(), deadQueues, redrives);

    calls
        .onChange(Call.QUEUE_REDRIVE, redrive, redrive.part())
        .on(Call.REDRIVES_LIST, redrives)
        .onChange(
            Call.REDRIVES_STOP, (request, context) -> redrives.stop(request, context.access()))
        .on(Call.DEAD_OVERVIEW, overview, overview.part());
  }
}
