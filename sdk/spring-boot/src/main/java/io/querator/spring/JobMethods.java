package io.querator.spring;

import static java.util.Objects.requireNonNullElse;

import io.querator.client.Limits;
import io.querator.client.internal.base.ReturnedValues;
import io.querator.client.task.ObjectTask;
import io.querator.client.task.TaskWorkerBuilder;
import io.querator.client.work.BatchHandler;
import io.querator.client.work.Failed;
import io.querator.client.work.Item;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/// The application's [OnJob] and [OnJobFailure] methods, checked and turned into tasks. It does not
/// change after its construction.
final class JobMethods {
  private static final String LISTS_ONLY = "a batch worker's handlers must take a list of items";

  private final Environment environment;
  private final QueratorProperties properties;
  private final WorkerSetup setup;
  private final TaskWorkerBuilder worker;
  private final Map<String, TaskWorkerBuilder> batchWorkers = new LinkedHashMap<>();
  private final Map<Class<?>, ObjectTask<Object, Object>> byPayload = new HashMap<>();
  private final Map<String, BeanMethod<?>> owners = new HashMap<>();
  private final Map<String, Batching> byQueue = new HashMap<>();

  /// The payload of a scheduled method without parameters.
  record NoPayload() {}

  /// @param size zero for a method that takes single jobs
  private record Batching(int size, Duration waitMax) {
    Batching {
      Assert.isTrue(
          size >= 0 && size <= Limits.LEASE_ITEMS_MAX,
          "batchSize must be from 1 to 1000, not " + size);
      Assert.isTrue(
          !waitMax.isNegative() && waitMax.compareTo(Duration.ofMinutes(5)) <= 0,
          "batchWait must be from 0 to 5 minutes, not " + waitMax);
    }

    boolean isOn() {
      return size > 0;
    }
  }

  JobMethods(
      ConfigurableApplicationContext context, QueratorProperties properties, WorkerSetup setup) {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    this.environment = context.getEnvironment();
    this.setup = setup;
    this.properties = properties;
    this.worker = setup.forSingleJobs();
    for (BeanMethod<OnJob> method : BeanMethod.findAll(beans, OnJob.class)) {
      SetupException.naming(method, () -> addHandler(method));
    }
    for (BeanMethod<OnJobFailure> method : BeanMethod.findAll(beans, OnJobFailure.class)) {
      SetupException.naming(method, () -> addFailureHandler(method));
    }
  }

  private TaskWorkerBuilder addHandler(BeanMethod<OnJob> method) {
    method.checkCallable();
    OnJob job = method.annotation();
    int parameters = method.method().getParameterCount();
    Assert.isTrue(
        parameters == 1 || (parameters == 0 && !(job.cron() + job.every()).isEmpty()),
        "an @OnJob method takes one payload or Item<Payload>, or nothing if it has a schedule");
    ResolvableType parameter =
        parameters == 0 ? ResolvableType.forClass(NoPayload.class) : method.parameter(0);
    Batching batching = batchingOf(job, parameter.toClass() == List.class);
    ResolvableType one = batching.isOn() ? parameter.getGeneric() : parameter;
    boolean takesItem = one.toClass() == Item.class;
    Class<Object> payload = plainClass("payload", takesItem ? one.getGeneric() : one);
    Class<Object> result =
        plainClass("result", ResolvableType.forMethodReturnType(method.method(), method.type()));
    ObjectTask<Object, Object> task = define(job, payload, result);
    claim("the " + task, method);
    Assert.isTrue(
        byQueue.computeIfAbsent(task.queue(), absent -> batching).equals(batching),
        "all methods of the queue '" + task.queue() + "' need the same batchSize and batchWait");
    setup.observations.addKind(task.kind());
    if (parameters > 0) {
      claim("the payload " + payload.getName(), method);
      byPayload.put(payload, task);
    }
    if (!batching.isOn()) {
      return worker.handle(task, item -> method.call(takesItem ? item : item.payload()));
    }
    BatchHandler<Object> handler = items -> method.call(takesItem ? items : payloads(items));
    return batchWorkers
        .computeIfAbsent(
            task.queue(), queue -> setup.forBatches(queue, batching.size(), batching.waitMax()))
        .handleBatch(withoutResult(task), setup.wrap(task, handler));
  }

  private Batching batchingOf(OnJob job, boolean takesList) {
    String wait = environment.resolveRequiredPlaceholders(job.batchWait()).strip();
    Batching batching =
        new Batching(
            job.batchSize(), wait.isEmpty() ? Duration.ZERO : DurationStyle.detectAndParse(wait));
    if (batching.isOn()) {
      Assert.isTrue(takesList, LISTS_ONLY);
    } else {
      Assert.isTrue(!takesList && wait.isEmpty(), "batch handlers and batchWait need batchSize");
    }
    return batching;
  }

  /// Returns a list that the method may change, as it may change a list of items.
  private static List<Object> payloads(List<Item<Object>> items) {
    return items.stream().map(Item::payload).collect(Collectors.toCollection(ArrayList::new));
  }

  @SuppressWarnings("unchecked") // handleBatch refuses a task that has a result.
  private static ObjectTask<Object, Void> withoutResult(ObjectTask<Object, ?> task) {
    return (ObjectTask<Object, Void>) task;
  }

  private ObjectTask<Object, Object> define(
      OnJob job, Class<Object> payload, Class<Object> result) {
    String fallback = requireNonNullElse(properties.queue(), "${spring.application.name:jobs}");
    String queue =
        environment.resolveRequiredPlaceholders(job.queue().isEmpty() ? fallback : job.queue());
    ObjectTask<Object, Object> task =
        properties
            .queues()
            .getOrDefault(queue, QueratorProperties.QueueSettings.DEFAULTS)
            .named(queue)
            .objectTask(environment.resolveRequiredPlaceholders(job.value()), payload, result);
    if (job.maxAttempts() != 0) {
      task = task.maxAttempts(job.maxAttempts());
    }
    for (Class<? extends Throwable> type : job.retryOn()) {
      task = task.retryOn(type);
    }
    return Schedules.add(
        task,
        job,
        environment,
        () ->
            SetupException.naming(
                "a scheduled payload needs a constructor without parameters",
                () -> BeanUtils.instantiateClass(payload)));
  }

  private TaskWorkerBuilder addFailureHandler(BeanMethod<OnJobFailure> method) {
    method.checkCallable();
    List<Class<?>> types = List.of(method.method().getParameterTypes());
    boolean takesItem =
        types.equals(List.of(Failed.class, Item.class))
            && method.parameter(1).getGeneric().toClass().isAssignableFrom(byte[].class);
    Assert.isTrue(
        takesItem || types.equals(List.of(Failed.class)),
        "an @OnJobFailure method takes Failed<Payload>, and optionally Item<?>");
    ObjectTask<Object, Object> task = task(plainClass("payload", method.parameter(0).getGeneric()));
    claim("the failures of the " + task, method);
    Assert.isTrue(!batchWorkers.containsKey(task.queue()), LISTS_ONLY);
    setup.observations.addKind(task.kind() + ".on_failure");
    Assert.isTrue(
        method.annotation().undoes() != method.annotation().resumable(),
        "set either undoes = true if the method undoes steps, so that the failed job can only be restarted, or resumable = true if it only reports, so that a redrive may resume after the finished steps");
    Failed.Handler<Object> handler =
        (failed, item) -> ReturnedValues.check(method.call(failed, item));
    return method.annotation().undoes()
        ? worker.onFailureFinal(task, handler)
        : worker.onFailureResumable(task, handler);
  }

  @SuppressWarnings("unchecked") // The values reach the method by reflection, which checks them.
  private static Class<Object> plainClass(String role, ResolvableType type) {
    Assert.isTrue(
        type.resolve() != null && !type.hasGenerics(),
        "the "
            + role
            + " must be a class without type parameters, such as a record, but is "
            + type);
    return (Class<Object>) (type.toClass() == void.class ? Void.class : type.toClass());
  }

  private void claim(String subject, BeanMethod<?> method) {
    BeanMethod<?> other = owners.putIfAbsent(subject, method);
    Assert.isNull(other, other + " already handles " + subject + "; only one method may do so");
  }

  ObjectTask<Object, Object> task(Class<?> payload) {
    ObjectTask<Object, Object> task = byPayload.get(payload);
    if (task == null) {
      throw new IllegalArgumentException(
          "no bean has an @OnJob method for "
              + payload.getName()
              + "; a @Bean method that is lazy or not a singleton should return the handler's own class");
    }
    return task;
  }

  Set<String> queues() {
    return byQueue.keySet();
  }

  /// Returns the worker for single jobs if a method takes those, and that of each batch queue.
  List<TaskWorkerBuilder> workers() {
    List<TaskWorkerBuilder> all = new ArrayList<>(batchWorkers.values());
    if (byQueue.size() > batchWorkers.size()) {
      all.add(0, worker);
    }
    return all;
  }
}
