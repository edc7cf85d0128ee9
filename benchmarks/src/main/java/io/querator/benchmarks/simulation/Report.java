package io.querator.benchmarks.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.benchmarks.simulation.Costs.Message;
import io.querator.benchmarks.simulation.Costs.Work;
import io.querator.benchmarks.simulation.SimulatedCluster.Phase;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// The result of a simulation as tables, in text or JSON.
final class Report {
  private static final double KILO = 1e3;
  private static final double MEGA = 1e6;

  private final Simulation.Result result;
  private final List<Section> sections;

  private record Row(String name, List<Double> values) {
    static Row of(String name, double... values) {
      return new Row(name, DoubleStream.of(values).boxed().toList());
    }
  }

  private record Section(String title, List<String> columns, List<Row> rows) {
    String text() {
      Table table =
          Table.ofNumbers(Stream.concat(Stream.of(title), columns.stream()).toArray(String[]::new));
      for (Row row : rows) {
        Stream<String> numbers = row.values().stream().map(Report::number);
        table.row(Stream.concat(Stream.of(row.name()), numbers).toArray(String[]::new));
      }
      return table.text().stripTrailing();
    }
  }

  Report(Simulation.Result result) {
    this.result = result;
    sections = List.of(sizes(), events(), rates(), occasional());
  }

  String text() {
    Shape shape = result.shape();
    String heading =
        String.format(
            Locale.ROOT,
            "%d nodes, %,d queues, %,d partitions, %d workers per queue, %,d items/s under load\n\n",
            shape.nodes(),
            shape.queues(),
            shape.partitions(),
            shape.workersPerQueue(),
            shape.itemsPerSecond());
    return sections.stream().map(Section::text).collect(Collectors.joining("\n\n", heading, ""));
  }

  JsonNode json() {
    ObjectNode json = Json.mapper().createObjectNode();
    for (Section section : sections) {
      ObjectNode rows = json.putObject(section.title());
      for (Row row : section.rows()) {
        ObjectNode values = rows.putObject(row.name());
        for (int i = 0; i < section.columns().size(); i++) {
          values.put(section.columns().get(i), row.values().get(i));
        }
      }
    }
    return json;
  }

  private Section sizes() {
    return new Section(
        "ownership table",
        List.of("kB"),
        List.of(
            Row.of("Raft snapshot", result.snapshotBytes() / KILO),
            Row.of("sent to a new node", result.wholeTableBytes() / KILO)));
  }

  private Section events() {
    return new Section(
        "event",
        List.of(
            "seconds",
            "opened",
            "unserved ms",
            "calls",
            "MB",
            "planning ms",
            "longest plan ms",
            "answering ms",
            "ms per node"),
        List.of(
            event("start", result.start()),
            event("create a queue", result.newQueue()),
            event("add a node", result.newNode()),
            event("drain a node", result.drain()),
            event("lose a node", result.loss())));
  }

  private Row event(String name, Phase phase) {
    Costs costs = phase.costs();
    return Row.of(
        name,
        phase.duration().toMillis() / KILO,
        (double) costs.openings(),
        costs.unservedNanosMax() / MEGA,
        costs.traffic().calls(),
        costs.traffic().bytes() / MEGA,
        costs.cpuNanos(Work.PLANNING).getSum() / MEGA,
        Math.max(0, costs.cpuNanos(Work.PLANNING).getMax()) / MEGA,
        costs.cpuNanos(Work.ANSWERING).getSum() / MEGA,
        costs.cpuNanos(Work.FOLLOWING).getSum() / MEGA / result.shape().nodes());
  }

  private Section rates() {
    List<Row> rows = new ArrayList<>();
    rows.add(rate("always: Raft", result.rest(), Message.RAFT));
    rows.add(rate("always: heartbeats", result.rest(), Message.HEARTBEAT));
    rows.add(row("always: pings", result.queues().pings()));
    rows.add(rate("always: table distribution", result.rest(), Message.TABLE));
    rows.add(row("always: catalogue queries", result.queues().catalogueChecks()));
    rows.add(rate("after a failure: Raft", result.afterLoss(), Message.RAFT));
    rows.add(row("with one quota: usage", result.queues().quotaExchange()));
    rows.addAll(workers("waiting", 0));
    rows.addAll(workers("under load", result.shape().itemsPerSecond()));
    return new Section("per second", List.of("calls", "kB"), rows);
  }

  private List<Row> workers(String situation, int itemsPerSecond) {
    List<Row> rows = new ArrayList<>();
    result
        .queues()
        .workers(itemsPerSecond)
        .forEach((purpose, traffic) -> {
          String name = purpose.name().toLowerCase(Locale.ROOT).replace('_', ' ');
          rows.add(row(situation + ": " + name, traffic));
        });
    return rows;
  }

  private Section occasional() {
    return new Section(
        "per request",
        List.of("calls", "kB"),
        List.of(
            row("statistics of one queue", result.queues().statisticsOfOne()),
            row("statistics of all queues", result.queues().statisticsOfAll()),
            row("change of a queue", result.queues().announcement())));
  }

  private static Row rate(String name, Phase phase, Message message) {
    return row(name, phase.costs().traffic(message).times(KILO / phase.duration().toMillis()));
  }

  private static Row row(String name, Traffic traffic) {
    return Row.of(name, traffic.calls(), traffic.bytes() / KILO);
  }

  private static String number(double value) {
    boolean whole = value >= 100 || value == Math.rint(value);
    return String.format(Locale.ROOT, whole ? "%,.0f" : "%.2f", value);
  }
}
