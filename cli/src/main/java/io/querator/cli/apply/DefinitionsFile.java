package io.querator.cli.apply;

import io.querator.cli.apply.YamlValues.Entry;
import io.querator.client.message.PlannedPut;
import io.querator.client.message.Subscription;
import io.querator.settings.YamlText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/// The queues, topics, subscriptions, push settings and schedules in a YAML file.
public final class DefinitionsFile {
  private static final int MEBIBYTES_MAX = 4;
  private static final List<String> SECTIONS = List.of("subscriptions", "push", "schedules");

  private final String name;
  private final YamlValues values;
  private final Mistakes mistakes;
  private final MessageReader messages;
  private final Map<String, Definition> queues = new LinkedHashMap<>();
  private final List<Definition> others = new ArrayList<>();

  private DefinitionsFile(String name, YamlValues values, Mistakes mistakes) {
    this.name = name;
    this.values = values;
    this.mistakes = mistakes;
    messages = new MessageReader(values);
  }

  /// @param name the file's name in messages
  /// @throws CommandFailure with the mistakes that can be found without a node
  public static DefinitionsFile read(
      String name, YamlText.Opener opener, Map<String, String> environment) {
    Mistakes mistakes = new Mistakes(name);
    try {
      YamlText text = YamlText.read(opener, MEBIBYTES_MAX);
      DefinitionsFile file =
          new DefinitionsFile(name, new YamlValues(text, environment, mistakes), mistakes);
      List<Node> documents = text.documents(new FailsafeSchema(), Integer.MAX_VALUE);
      if (documents.stream().allMatch(YamlValues::isEmpty)) {
        mistakes.add(1, "the file is empty; expected 'queues:' or 'topics:'");
      }
      documents.forEach(file::readDocument);
      mistakes.check();
      return file;
    } catch (YamlText.InvalidException e) {
      mistakes.add(e.line(), e.problem());
      throw mistakes.failure();
    }
  }

  String name() {
    return name;
  }

  /// Returns the warnings that can be found without a node, each with its line.
  public List<String> warnings() {
    return mistakes.warnings();
  }

  boolean declares(String queue) {
    return queues.containsKey(queue);
  }

  /// Returns the definitions in an order in which they can be applied.
  List<Definition> definitions() {
    return Stream.concat(QueueOrder.of(queues).stream(), others.stream()).toList();
  }

  private void readDocument(Node document) {
    for (Entry section : values.named(YamlValues.entry("", document))) {
      switch (section.key()) {
        case "queues" -> values.named(section).forEach(queue -> readQueue("queue", queue));
        case "topics" -> values.named(section).forEach(topic -> readQueue("topic", topic));
        default -> {
          if (SECTIONS.contains(section.key())) {
            values.report(
                section, "'" + section.key() + "' belongs below the name of a queue or topic");
          } else if (!section.key().startsWith("x-")) {
            values.reportUnknown(section, List.of("queues", "topics", "x-NAME (for anchors)"));
          }
        }
      }
    }
  }

  private void readQueue(String type, Entry entry) {
    String queue = entry.key();
    PlannedPut.Builder put = PlannedPut.newBuilder();
    Lines lines =
        messages.read(
            entry,
            put.getQueueBuilder().setQueueName(queue).setTopic(type.equals("topic")),
            SECTIONS);
    checkFirst(
        entry, queues.putIfAbsent(queue, new Definition(type, queue, "", put.build(), lines)));
    Map<String, Entry> sections = values.settings(entry);
    if (sections.containsKey("subscriptions")) {
      readSubscriptions(queue, sections.get("subscriptions"));
    }
    // The items of schedules are checked against the push settings, so those come first.
    if (sections.containsKey("push")) {
      readPush(queue, sections.get("push"));
    }
    if (sections.containsKey("schedules")) {
      values.named(sections.get("schedules")).forEach(schedule -> readSchedule(queue, schedule));
    }
  }

  private void readSubscriptions(String queue, Entry list) {
    Map<String, Definition> byName = new LinkedHashMap<>();
    for (Entry entry : values.elements(list)) {
      PlannedPut.Builder put = PlannedPut.newBuilder();
      Subscription.Builder subscription = put.getSubscriptionBuilder().setQueueName(queue);
      Lines lines = messages.read(entry, subscription);
      String key = subscription.getName().isEmpty() ? subscription.getTo() : subscription.getName();
      checkFirst(
          entry,
          byName.putIfAbsent(key, new Definition("subscription", queue, key, put.build(), lines)));
    }
    others.addAll(byName.values());
  }

  private void readPush(String queue, Entry entry) {
    PlannedPut.Builder put = PlannedPut.newBuilder();
    Lines lines = messages.read(entry, put.getPushBuilder().setQueueName(queue));
    others.add(new Definition("push", queue, "", put.build(), lines));
  }

  private void readSchedule(String queue, Entry entry) {
    PlannedPut.Builder put = PlannedPut.newBuilder();
    Lines lines =
        messages.read(
            entry,
            put.getScheduleBuilder().setQueueName(queue).setName(entry.key()).setKeepPaused(true));
    others.add(new Definition("schedule", queue, entry.key(), put.build(), lines));
  }

  private void checkFirst(Entry entry, @Nullable Definition first) {
    if (first != null) {
      values.report(
          entry,
          "%s is declared twice, first in line %d".formatted(first.label(), first.lines().line()));
    }
  }
}
