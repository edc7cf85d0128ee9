package io.querator.cli.apply;

import com.google.protobuf.Message;
import io.querator.cli.shell.CommandFailure;
import io.querator.client.Call;
import io.querator.client.QueueDeclaration;
import io.querator.client.RefusalCode;
import io.querator.client.message.PlannedChange;
import io.querator.client.message.PlannedPut;
import io.querator.client.message.Push;
import io.querator.client.message.QueuesPlanRequest;
import io.querator.client.message.QueuesPutRequest;
import io.querator.client.message.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The changes that a file asks for, after a node has checked all of them with `queues.plan`.
public final class Plan {
  private static final String CREATED = "created";
  private static final String UPDATED = "updated";
  private static final String UNCHANGED = "unchanged";
  private static final String GENERATED_SECRET =
      "The generated signing secret is not shown. To verify signatures, give your own in 'secrets'.";

  /// Calls a node, over HTTP or within the node itself.
  public interface Calls {
    /// @throws RefusedException if the call fails
    <Q extends Message, A extends Message> A call(Call<Q, A> call, Q request);
  }

  /// The error of a call. Its code is 0 if there was no response.
  public static final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reply reply;

    public RefusedException(Reply reply) {
      super(reply.getMessage());
      this.reply = reply;
    }

    private CommandFailure failure(String prefix) {
      return CommandFailure.ofCall(
          reply.getCode(), prefix + describe(reply), reply.getDetailsMap());
    }
  }

  /// What happens to one definition.
  ///
  /// @param result `created`, `updated` or `unchanged`
  /// @param name the name of a subscription or a schedule, and otherwise empty
  public record Step(
      String result, String type, String queue, String name, List<String> differences) {
    public boolean isChange() {
      return !result.equals(UNCHANGED);
    }

    public String label() {
      return Definition.label(type, queue, name);
    }
  }

  private final DefinitionsFile file;
  private final Calls calls;
  private final List<Definition> definitions;
  private final List<PlannedChange> changes;
  private final Set<String> newDeadQueues;

  /// The new dead-letter queues that no put of a source creates, because that would give them the
  /// source's namespace. Their own puts would give them dead-letter queues, so they are created
  /// first.
  private final Set<String> createdFirst;

  /// Has the node check the whole file, and changes nothing.
  ///
  /// @throws CommandFailure if the file has mistakes, or the node cannot check it
  public Plan(DefinitionsFile file, Calls calls) {
    this.file = file;
    this.calls = calls;
    definitions = file.definitions();
    List<PlannedChange> asWritten = definitions.isEmpty() ? List.of() : askNode(Set.of());
    createdFirst = deadQueuesWithAnUnwantedDefault(asWritten);
    changes = createdFirst.isEmpty() ? asWritten : askNode(createdFirst);
    newDeadQueues =
        changes.stream().map(PlannedChange::getNewDeadQueue).collect(Collectors.toSet());
    Mistakes mistakes = new Mistakes(file.name());
    for (int i = 0; i < definitions.size(); i++) {
      Definition definition = definitions.get(i);
      mistake(definition, changes.get(i))
          .ifPresent(
              text -> mistakes.add(definition.lines().of(text), definition.label() + ": " + text));
    }
    mistakes.check();
  }

  private Set<String> deadQueuesWithAnUnwantedDefault(List<PlannedChange> planned) {
    Set<String> deadQueues =
        definitions.stream()
            .map(definition -> definition.put().getQueue().getDeadQueue())
            .collect(Collectors.toSet());
    Set<String> found = new HashSet<>();
    for (int i = 0; i < definitions.size(); i++) {
      QueuesPutRequest put = definitions.get(i).put().getQueue();
      if (definitions.get(i).put().hasQueue()
          && planned.get(i).getResult().equals(CREATED)
          && deadQueues.contains(put.getQueueName())
          && !put.hasDeadQueue()
          && new QueueDeclaration(put).newQueue().hasDeadQueue()) {
        found.add(put.getQueueName());
      }
    }
    return found;
  }

  /// @param withoutDeadQueue the queues that are planned with an empty `dead_queue`
  private List<PlannedChange> askNode(Set<String> withoutDeadQueue) {
    QueuesPlanRequest.Builder request = QueuesPlanRequest.newBuilder();
    for (Definition definition : definitions) {
      PlannedPut.Builder put = definition.put().toBuilder();
      if (put.hasQueue() && withoutDeadQueue.contains(definition.queue())) {
        put.getQueueBuilder().setDeadQueue("");
      }
      request.addPuts(put);
    }
    try {
      return calls.call(Call.QUEUES_PLAN, request.build()).getChangesList();
    } catch (RefusedException e) {
      Matcher put =
          Pattern.compile("puts\\[(\\d+)]").matcher(e.reply.getDetailsOrDefault("field", ""));
      throw e.failure(
          "nothing was changed: "
              + (put.matches() ? place(definitions.get(Integer.parseInt(put.group(1)))) : ""));
    }
  }

  private Optional<String> mistake(Definition definition, PlannedChange change) {
    if (change.hasError()) {
      Reply error = change.getError();
      if (saysQueueExists(error)) {
        return Optional.of(
            "namespace is invalid; the queue exists in another namespace, and cannot move");
      }
      String advice = error.getDetailsOrDefault("advice", "");
      return Optional.of(error.getMessage() + (advice.isEmpty() ? "" : "; " + advice));
    }
    // The put would create any dead-letter queue, but in a file an unknown name is usually a typo.
    String dead = change.getNewDeadQueue();
    boolean unknown =
        !dead.isEmpty()
            && definition.put().getQueue().hasDeadQueue()
            && !file.declares(dead)
            && !file.declares(dead.replaceFirst("-dead$", ""));
    return unknown
        ? Optional.of(
            "dead_queue does not exist; correct the name, or add '"
                + dead
                + "' to the queues of this file")
        : Optional.empty();
  }

  private static String describe(Reply error) {
    String permission = error.getDetailsOrDefault("permission", "");
    return error.getMessage()
        + (permission.isEmpty()
            ? ""
            : "; this needs the permission " + permission + " for the queue's name and namespace");
  }

  private String place(Definition definition) {
    return "%s:%d: %s: ".formatted(file.name(), definition.lines().line(), definition.label());
  }

  /// Returns the puts that change the settings of existing queues.
  List<QueuesPutRequest> queueUpdates() {
    return IntStream.range(0, definitions.size())
        .filter(i -> changes.get(i).getResult().equals(UPDATED))
        .mapToObj(definitions::get)
        .filter(one -> one.put().hasQueue() && !newDeadQueues.contains(one.queue()))
        .map(one -> one.put().getQueue())
        .toList();
  }

  /// Reports what [#apply] would do.
  void preview(Consumer<Step> steps, Consumer<String> warnings) {
    plannedWarnings().forEach(warnings);
    for (int i = 0; i < definitions.size(); i++) {
      report(definitions.get(i), changes.get(i), steps);
    }
  }

  private Set<String> plannedWarnings() {
    Set<String> warnings = new LinkedHashSet<>();
    for (int i = 0; i < definitions.size(); i++) {
      Definition definition = definitions.get(i);
      PlannedChange change = changes.get(i);
      change.getWarningsList().forEach(warning -> warnings.add(place(definition) + warning));
      if (definition.put().hasPush()
          && definition.put().getPush().getSecretsCount() == 0
          && change.getResult().equals(CREATED)) {
        warnings.add(place(definition) + GENERATED_SECRET);
      }
    }
    return warnings;
  }

  /// Reports the warnings, then makes the put calls, and reports each step when it is done.
  ///
  /// @throws CommandFailure if a call fails. The earlier changes remain
  public void apply(Consumer<Step> steps, Consumer<String> warnings) {
    Set<String> planned = plannedWarnings();
    planned.forEach(warnings);
    Map<String, QueuesPutRequest> queues = new HashMap<>();
    for (int i = 0; i < definitions.size(); i++) {
      Definition definition = definitions.get(i);
      PlannedPut put = definition.put();
      QueuesPutRequest queue = queues.computeIfAbsent(definition.queue(), _ -> put.getQueue());
      // After an interrupted put, a subscription is stored but some partitions may not use it yet.
      if (!changes.get(i).getResult().equals(UNCHANGED) || put.hasSubscription()) {
        try {
          // A put has other warnings after a concurrent change.
          put(put, queue).stream()
              .map(warning -> place(definition) + warning)
              .filter(warning -> !planned.contains(warning))
              .forEach(warnings);
        } catch (RefusedException e) {
          throw e.failure(place(definition));
        }
      }
      report(definition, changes.get(i), steps);
    }
  }

  /// Returns the warnings.
  private List<String> put(PlannedPut put, QueuesPutRequest queue) {
    if (put.hasQueue()) {
      if (createdFirst.contains(queue.getQueueName())) {
        createDeadQueue(queue);
      }
      return calls.call(Call.QUEUES_PUT, queue).getWarningsList();
    }
    if (put.hasSubscription()) {
      return calls.call(Call.SUBSCRIPTIONS_PUT, put.getSubscription()).getWarningsList();
    }
    if (put.hasSchedule()) {
      return calls.call(Call.SCHEDULES_PUT, put.getSchedule()).getWarningsList();
    }
    Push stored = calls.call(Call.PUSH_PUT, put.getPush());
    if (queue.hasCountRetries() || queue.hasRetryDelay()) {
      // push.put sets its own defaults for retries, but the file's values take precedence.
      calls.call(Call.QUEUES_PUT, queue);
    }
    List<String> warnings = new ArrayList<>(stored.getWarningsList());
    if (!stored.getSecret().isEmpty()) {
      warnings.add(GENERATED_SECRET);
    }
    return warnings;
  }

  private void createDeadQueue(QueuesPutRequest queue) {
    try {
      calls.call(
          Call.QUEUES_CREATE,
          QueueDeclaration.newDeadQueue(queue.getQueueName(), queue.getNamespace()));
    } catch (RefusedException e) {
      // Several nodes may apply the same file at their start.
      if (!saysQueueExists(e.reply)) {
        throw e;
      }
    }
  }

  private static boolean saysQueueExists(Reply error) {
    return RefusalCode.QUEUE_EXISTS.text().equals(error.getDetailsMap().get(RefusalCode.DETAIL));
  }

  private void report(Definition definition, PlannedChange change, Consumer<Step> steps) {
    boolean isNew = definition.put().hasQueue() && newDeadQueues.contains(definition.queue());
    steps.accept(
        new Step(
            isNew ? CREATED : change.getResult(),
            definition.type(),
            definition.queue(),
            definition.name(),
            isNew ? List.of() : change.getDifferencesList()));
    String dead = change.getNewDeadQueue();
    if (!dead.isEmpty() && !file.declares(dead)) {
      steps.accept(new Step(CREATED, "queue", dead, "", List.of()));
    }
  }
}
