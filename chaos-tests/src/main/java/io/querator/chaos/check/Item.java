package io.querator.chaos.check;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// All entries of a history about one payload, in order of time. Built by one thread.
final class Item {
  private final String payload;
  private final List<Entry.Produce> produces = new ArrayList<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private final List<Entry.Complete> completes = new ArrayList<>();
  private final List<Entry.Retry> retries = new ArrayList<>();

  private final List<Entry.Extend> extensions = new ArrayList<>();
  private final List<Entry.Release> releases = new ArrayList<>();

  /// Where it was in the end.
  private final List<Entry.Rest> rests = new ArrayList<>();

  /// An answer that leased the item.
  record Delivery(Entry.Lease call, Entry.Leased item) {
    String queue() {
      return call.queue();
    }
  }

  Item(String payload) {
    this.payload = payload;
  }

  void add(Entry.Produce produce) {
    produces.add(produce);
  }

  void add(Delivery delivery) {
    deliveries.add(delivery);
  }

  void add(Entry.Complete complete) {
    completes.add(complete);
  }

  void add(Entry.Retry retry) {
    retries.add(retry);
  }

  void add(Entry.Extend extend) {
    extensions.add(extend);
  }

  void add(Entry.Release release) {
    releases.add(release);
  }

  void add(Entry.Rest rest) {
    rests.add(rest);
  }

  String payload() {
    return payload;
  }

  List<Entry.Produce> produces() {
    return produces;
  }

  List<Entry.Complete> completes() {
    return completes;
  }

  List<Entry.Retry> retries() {
    return retries;
  }

  List<Entry.Extend> extensions() {
    return extensions;
  }

  List<Entry.Release> releases() {
    return releases;
  }

  List<Entry.Rest> rests() {
    return rests;
  }

  /// Returns the delivery through which a client held the item at that time, or empty if none is
  /// known. The id is not enough, because a database that loses commits can issue an id twice.
  Optional<Delivery> held(int client, List<Entry.Held> items, long at) {
    return deliveries.stream()
        .filter(delivery -> delivery.call().client() == client)
        .filter(delivery -> delivery.call().span().end() <= at)
        .filter(delivery -> items.contains(new Entry.Held(payload, delivery.item().id())))
        .reduce((_, last) -> last);
  }

  /// Returns the deliveries from one queue, sorted by attempt and then by time.
  List<Delivery> deliveries(String queue) {
    return deliveries.stream()
        .filter(delivery -> delivery.queue().equals(queue))
        .sorted(Comparator.comparingInt(delivery -> delivery.item().attempts()))
        .toList();
  }

  List<Delivery> deliveries() {
    return deliveries;
  }

  boolean seen() {
    return !deliveries.isEmpty() || !rests.isEmpty();
  }

  boolean produced(Result result) {
    return produces.stream().anyMatch(produce -> produce.result() == result);
  }

  boolean completed(Result result) {
    return completes.stream().anyMatch(complete -> complete.result() == result);
  }

  /// Returns the entries that a violation shows for this item, in order of time.
  List<Entry> evidence() {
    List<Entry> evidence = new ArrayList<>(produces);
    deliveries.forEach(delivery -> evidence.add(delivery.call()));
    evidence.addAll(completes);
    evidence.addAll(retries);
    evidence.addAll(extensions);
    evidence.addAll(releases);
    evidence.addAll(rests);
    evidence.sort(Comparator.comparingLong(Item::start));
    return evidence;
  }

  private static long start(Entry entry) {
    return switch (entry) {
      case Entry.Produce produce -> produce.span().start();
      case Entry.Lease lease -> lease.span().start();
      case Entry.Complete complete -> complete.span().start();
      case Entry.Retry retry -> retry.span().start();
      case Entry.Extend extend -> extend.span().start();
      case Entry.Release release -> release.span().start();
      case Entry.Next next -> next.lease().span().start();
      case Entry.Overrun overrun -> overrun.span().start();
      case Entry.Standstill standstill -> standstill.span().start();
      case Entry.Fault fault -> fault.span().start();
      case Entry.CutOff cutOff -> cutOff.at();
      case Entry.Failover failover -> failover.span().start();
      case Entry.Owner owner -> owner.at();
      case Entry.Fenced fenced -> fenced.at();
      case Entry.Lag lag -> lag.span().start();
      case Entry.LossReport report -> report.at();
      case Entry.Pause pause -> pause.span().start();
      case Entry.Transaction transaction -> transaction.span().start();
      case Entry.Jobs jobs -> jobs.span().start();
      case Entry.SqsCall call -> call.span().start();
      case Entry.Change change -> change.span().start();
      case Entry.Orders _,
          Entry.Webhook _,
          Entry.Subscriber _,
          Entry.Backlog _,
          Entry.JobControl _,
          Entry.Administration _,
          Entry.Operations _,
          Entry.Workflow _,
          Entry.Rest _,
          Entry.Scheduled _,
          Entry.Drained _ ->
          Long.MAX_VALUE;
      case Entry.Setup _, Entry.Queue _ -> 0;
    };
  }
}
