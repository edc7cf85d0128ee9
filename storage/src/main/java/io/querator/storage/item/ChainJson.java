package io.querator.storage.item;

import static io.querator.storage.item.JsonFields.first;
import static io.querator.storage.item.JsonFields.next;
import static io.querator.storage.item.JsonFields.put;
import static io.querator.storage.item.JsonFields.text;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.querator.storage.item.ItemChain.Dedup;
import io.querator.storage.item.ItemChain.Ending;
import io.querator.storage.item.ItemChain.Event;
import io.querator.storage.item.ItemChain.Failure;
import io.querator.storage.item.ItemChain.Parent;
import io.querator.storage.item.ItemChain.Part;
import io.querator.storage.item.ItemChain.Send;
import io.querator.storage.item.ItemChain.Split;
import io.querator.storage.item.ItemChain.Wait;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes an [ItemChain] for [ExtraJson].
///
/// The JSON is the same as that of [io.querator.storage.encoding.StoredJson]. The records that
/// every kept item, follow-up or part has are streamed, and the others are left to data binding.
final class ChainJson {
  private ChainJson() {}

  static ItemChain read(JsonParser json) throws IOException {
    ItemChain.Builder chain = new ItemChain.Builder();
    for (String name = first(json); name != null; name = next(json)) {
      switch (name) {
        case "parent" -> chain.parent = readParent(json);
        case "part" -> chain.part = readPart(json);
        case "split" -> chain.split = json.readValueAs(Split.class);
        case "failures" -> chain.failures = List.of(json.readValueAs(Failure[].class));
        case "ending" -> chain.ending = readEnding(json);
        case "send" -> chain.send = readSend(json);
        case "events" -> chain.events = List.of(json.readValueAs(Event[].class));
        case "last_wait" -> chain.lastWait = json.readValueAs(Wait.class);
        case "had_checkpoints" -> chain.hadCheckpoints = json.getBooleanValue();
        case "earlier_queues" -> chain.earlierQueues = List.of(json.readValueAs(String[].class));
        case "handler" -> chain.handler = json.readValueAs(ItemChain.Handler.class);
        case "failed_job" -> chain.failedJob = json.readValueAs(ItemChain.FailedJob.class);
        case "run" -> chain.run = json.getIntValue();
        case "undone_runs" -> chain.undoneRuns = json.getIntValue();
        default -> {}
      }
    }
    return chain.build();
  }

  static void write(JsonGenerator json, ItemChain chain) throws IOException {
    json.writeStartObject();
    writeParent(json, chain.parent());
    writePart(json, chain.part());
    put(json, "split", chain.split());
    put(json, "failures", chain.failures());
    writeEnding(json, chain.ending());
    writeSend(json, chain.send());
    put(json, "events", chain.events());
    put(json, "last_wait", chain.lastWait());
    put(json, "had_checkpoints", chain.hadCheckpoints());
    put(json, "earlier_queues", chain.earlierQueues());
    put(json, "handler", chain.handler());
    put(json, "failed_job", chain.failedJob());
    put(json, "undone_runs", chain.undoneRuns());
    put(json, "run", chain.run());
    json.writeEndObject();
  }

  private static Parent readParent(JsonParser json) throws IOException {
    String queue = "";
    String origin = "";
    String tenant = "";
    for (String name = first(json); name != null; name = next(json)) {
      switch (name) {
        case "queue" -> queue = text(json);
        case "origin" -> origin = text(json);
        case "tenant" -> tenant = text(json);
        default -> {}
      }
    }
    return new Parent(queue, origin, tenant);
  }

  private static void writeParent(JsonGenerator json, @Nullable Parent parent) throws IOException {
    if (parent != null) {
      json.writeObjectFieldStart("parent");
      put(json, "queue", parent.queue());
      put(json, "origin", parent.origin());
      put(json, "tenant", parent.tenant());
      json.writeEndObject();
    }
  }

  private static Part readPart(JsonParser json) throws IOException {
    long partition = 0;
    long join = 0;
    int number = 0;
    boolean required = false;
    List<String> ancestors = List.of();
    List<String> laterRuns = List.of();
    for (String name = first(json); name != null; name = next(json)) {
      switch (name) {
        case "partition" -> partition = json.getLongValue();
        case "join" -> join = json.getLongValue();
        case "number" -> number = json.getIntValue();
        case "required" -> required = json.getBooleanValue();
        case "later_runs" -> laterRuns = List.of(json.readValueAs(String[].class));
        case "ancestors" -> ancestors = List.of(json.readValueAs(String[].class));
        default -> {}
      }
    }
    return new Part(partition, join, number, required, ancestors, laterRuns);
  }

  private static void writePart(JsonGenerator json, @Nullable Part part) throws IOException {
    if (part != null) {
      json.writeObjectFieldStart("part");
      put(json, "partition", part.partition());
      put(json, "join", part.join());
      put(json, "number", part.number());
      put(json, "required", part.required());
      put(json, "ancestors", part.ancestors());
      put(json, "later_runs", part.laterRuns());
      json.writeEndObject();
    }
  }

  private static Ending readEnding(JsonParser json) throws IOException {
    String reason = "";
    String result = "";
    for (String name = first(json); name != null; name = next(json)) {
      switch (name) {
        case "reason" -> reason = text(json);
        case "result" -> result = text(json);
        default -> {}
      }
    }
    return new Ending(reason, result);
  }

  private static void writeEnding(JsonGenerator json, @Nullable Ending ending) throws IOException {
    if (ending != null) {
      json.writeObjectFieldStart("ending");
      put(json, "reason", ending.reason());
      put(json, "result", ending.result());
      json.writeEndObject();
    }
  }

  private static Send readSend(JsonParser json) throws IOException {
    String queue = "";
    long anchor = 0;
    int partition = 0;
    long enqueueAt = 0;
    Dedup unique = null;
    boolean copy = false;
    for (String name = first(json); name != null; name = next(json)) {
      switch (name) {
        case "queue" -> queue = text(json);
        case "anchor" -> anchor = json.getLongValue();
        case "partition" -> partition = json.getIntValue();
        case "enqueue_at" -> enqueueAt = json.getLongValue();
        case "unique" -> unique = json.readValueAs(Dedup.class);
        case "copy" -> copy = json.getBooleanValue();
        default -> {}
      }
    }
    return new Send(queue, anchor, partition, enqueueAt, unique, copy);
  }

  private static void writeSend(JsonGenerator json, @Nullable Send send) throws IOException {
    if (send != null) {
      json.writeObjectFieldStart("send");
      put(json, "queue", send.queue());
      put(json, "anchor", send.anchor());
      put(json, "partition", send.partition());
      put(json, "enqueue_at", send.enqueueAt());
      put(json, "unique", send.unique());
      put(json, "copy", send.copy());
      json.writeEndObject();
    }
  }
}
