package io.querator.chaos.job;

import io.querator.chaos.history.Result;
import io.querator.chaos.history.SagaEntry;
import io.querator.chaos.job.SagaPlan.Trouble;
import io.querator.client.message.Checkpoint;
import io.querator.client.message.QueueCheckpointRequest;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Reject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// One attempt of a saga, which reserves an order, waits for its approval, and then charges or
/// releases it. Each run of a step is in the worker's file before its checkpoint is sent.
final class Saga {
  /// The kind of the parts that a saga gathers.
  static final String PARCEL = "parcel";

  private static final String RESERVE = "reserve";
  private static final Duration STEP_TIME = Duration.ofMillis(50);
  private static final Duration COOLING_OFF = Duration.ofSeconds(1);

  private final JobCalls calls;
  private final Item<String> item;
  private final String token;
  private final SagaPlan plan;
  private final Path fix;

  /// @param token a name that no other attempt has. It is the value of each step that runs
  /// @param directory see [SagaPlan#fix]
  Saga(JobCalls calls, Item<String> item, String token, Path directory) {
    this.calls = calls;
    this.item = item;
    this.token = token;
    plan = new SagaPlan(Integer.parseInt(item.payload()));
    fix = SagaPlan.fix(directory, item.origin());
  }

  void run() throws Exception {
    if (plan.trouble() == Trouble.RESTARTED) {
      item.once("validate", this::rejectUnlessFixed);
    }
    step(RESERVE);
    if (plan.trouble() == Trouble.STRAY_WRITES) {
      makeStrayWrites();
    }
    try {
      if (!approval().equals(SagaEntry.YES)) {
        throw new Reject("not approved");
      }
      step(SagaEntry.CHARGE, this::charge);
    } catch (Reject e) {
      step(SagaEntry.RELEASE);
      throw e;
    }
    if (plan.diesAfterTheCharge()) {
      rejectUnlessFixed();
    }
    if (plan.ships()) {
      ship();
    }
  }

  private void rejectUnlessFixed() {
    if (!Files.exists(fix)) {
      throw new Reject("the handler has a bug");
    }
  }

  private String approval() throws Exception {
    if (plan.timing() == SagaPlan.Timing.BEFORE_THE_WAIT) {
      item.once("ask", () -> record(calls.signal(item.origin(), plan.decision())));
    }
    String decision =
        plan.timesOut()
            ? item.waitFor(SagaEntry.APPROVAL, String.class, SagaPlan.TIMEOUT, SagaEntry.TIMED_OUT)
            : item.waitFor(SagaEntry.APPROVAL, String.class);
    read(SagaEntry.APPROVAL, decision);
    return decision;
  }

  private String charge() throws IOException, InterruptedException {
    if (plan.trouble() == Trouble.FAILS_ONCE && !Files.exists(fix)) {
      Files.writeString(fix, "");
      throw new IOException("the bank is unavailable");
    }
    return work(SagaEntry.CHARGE, plan.trouble() == Trouble.DECLINED);
  }

  private void ship() throws Exception {
    // These steps end together, so the worker stores most of them in batches.
    List<FutureTask<Boolean>> others =
        Stream.of("invoice", "label", "insure", "weigh", "notify").map(this::startStep).toList();
    step("pack");
    for (FutureTask<Boolean> other : others) {
      other.get();
    }
    List<NewItem> parcels = List.of(NewItem.text("box").kind(PARCEL));
    read("ship", item.gather("ship", parcels, String.class, _ -> work("ship", false)));
    item.pause("cooling-off", COOLING_OFF);
    step("survey");
  }

  private FutureTask<Boolean> startStep(String name) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          step(name);
          return true;
        });
    Thread.startVirtualThread(task);
    return task;
  }

  private void step(String name) throws Exception {
    step(name, () -> work(name, false));
  }

  private void step(String name, Callable<String> code) throws Exception {
    try {
      read(name, item.once(name, String.class, code));
    } catch (Reject e) {
      read(name, String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private String work(String step, boolean rejects) throws IOException, InterruptedException {
    record(
        new SagaEntry.Run(
            calls.since(calls.now()), item.origin(), item.id(), step, token, rejects));
    Thread.sleep(STEP_TIME); // Some kills should come between a step's effect and its checkpoint.
    if (rejects) {
      throw new Reject(token);
    }
    return token;
  }

  /// The first lease had the origin as its id, so it has ended if the job now has another id.
  private void makeStrayWrites() throws IOException {
    if (!item.id().equals(item.origin())) {
      long start = calls.now();
      Result result = JobCalls.resultOf(() -> write(item.origin(), SagaEntry.LATE));
      record(new SagaEntry.LateWrite(calls.since(start), item.origin(), result));
    }
    read(RESERVE, JobCalls.value(write(item.id(), RESERVE)));
  }

  private Checkpoint write(String id, String name) {
    return calls
        .client()
        .checkpoint(
            QueueCheckpointRequest.newBuilder()
                .setQueueName(item.queue())
                .setId(id)
                .setName(name)
                .setValue(JobCalls.json("stray"))
                .build());
  }

  private void read(String name, String value) throws IOException {
    record(new SagaEntry.Read(calls.since(calls.now()), item.origin(), name, value));
  }

  private void record(SagaEntry entry) throws IOException {
    calls.history().addAndFlush(entry);
  }
}
