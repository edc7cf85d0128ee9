package io.querator.storage.mongo;

import com.mongodb.MongoException;
import com.mongodb.client.model.Accumulators;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import io.querator.storage.Counting;
import io.querator.storage.Micros;
import io.querator.storage.StorageException;
import io.querator.storage.item.CountedRows;
import io.querator.storage.item.PositionRange;
import io.querator.storage.item.Subqueue;
import io.querator.storage.mongo.connection.MongoErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.conversions.Bson;

/// Counts the items that were committed when the count was requested. The scan runs in the
/// background after the pending deletions, and later deletions wait until it has finished.
final class MongoCounting implements Counting {
  private static final Duration LONGEST = Duration.ofMinutes(10);
  private static final int RANGES_AT_ONCE = 500;

  private final FutureTask<Counts> task;

  private MongoCounting(FutureTask<Counts> task) {
    this.task = task;
  }

  /// @param documents the collection, with long timeouts
  /// @param bounds the bounds of the committed data
  /// @param ended runs once when the count succeeds, fails or is cancelled
  static MongoCounting of(
      Documents documents,
      Bounds bounds,
      PositionRange range,
      CountedRows kind,
      Instant base,
      Runnable ended) {
    List<PositionRange> real = bounds.real(range);
    return new MongoCounting(
        new FutureTask<>(() -> count(documents, real, kind, Micros.of(base))) {
          @Override
          protected void done() {
            ended.run();
          }
        });
  }

  FutureTask<Counts> task() {
    return task;
  }

  private static Counts count(
      Documents documents, List<PositionRange> ranges, CountedRows kind, long baseMicros) {
    long items = 0;
    long sum = 0;
    long retrying = 0;
    for (int from = 0; from < ranges.size(); from += RANGES_AT_ONCE) {
      List<PositionRange> some =
          ranges.subList(from, Math.min(ranges.size(), from + RANGES_AT_ONCE));
      for (BsonDocument result : documents.aggregate(pipeline(some, kind, baseMicros), LONGEST)) {
        items += result.getNumber("items").longValue();
        sum += result.getNumber("sum").longValue();
        retrying += result.getNumber("retrying").longValue();
      }
    }
    return new Counts(items, sum, retrying);
  }

  /// The division uses doubles. They represent up to 285 years in microseconds exactly, so rounding
  /// down to milliseconds is exact too.
  private static List<Bson> pipeline(
      List<PositionRange> ranges, CountedRows kind, long baseMicros) {
    List<Bson> rows = new ArrayList<>();
    for (PositionRange range : ranges) {
      rows.add(Filters.and(Filters.gte("_id", range.from()), Filters.lte("_id", range.to())));
    }
    BsonValue created =
        BsonDocument.parse("{$convert: {input: '$created_at', to: 'long', onError: null}}");
    BsonValue age = operator("$subtract", created, new BsonInt64(baseMicros));
    BsonValue millis =
        operator("$toLong", operator("$floor", operator("$divide", age, new BsonInt64(1_000))));
    return List.of(
        Aggregates.match(only(kind, Filters.or(rows))),
        Aggregates.group(
            null,
            Accumulators.sum("items", 1L),
            Accumulators.sum("sum", millis),
            Accumulators.sum("retrying", retrying())));
  }

  /// 1 for a retrying item, otherwise 0. A ready item has no `due_at`, which MongoDB would compare
  /// as lower than every number, so the sign of the position is checked too.
  private static BsonValue retrying() {
    return operator(
        "$toInt",
        operator(
            "$and",
            operator("$gt", new BsonString("$attempts"), new BsonInt64(0)),
            operator("$lt", new BsonString("$_id"), new BsonInt64(0)),
            operator("$lt", new BsonString("$due_at"), new BsonInt64(Subqueue.MIN))));
  }

  private static Bson only(CountedRows kind, Bson rows) {
    return switch (kind) {
      case ALL -> rows;
      case IN_SUBQUEUE ->
          Filters.and(
              rows, Filters.gte("due_at", Subqueue.MIN), Filters.lte("due_at", Subqueue.LAST));
      case NOT_QUEUED ->
          Filters.and(
              rows,
              Filters.or(Filters.lt("due_at", Subqueue.MIN), Filters.gt("due_at", Subqueue.MAX)));
    };
  }

  private static BsonDocument operator(String name, BsonValue... operands) {
    return new BsonDocument(
        name, operands.length == 1 ? operands[0] : new BsonArray(List.of(operands)));
  }

  @Override
  public Counts await() {
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw switch (e.getCause()) {
        case MongoException cause -> MongoErrors.exception("count", cause);
        case StorageException cause -> cause;
        case IllegalStateException cause when MongoErrors.isClosed(cause) ->
            new StorageException.Unavailable("cannot count: the storage is closed", cause);
        case null, default -> new IllegalStateException("cannot count", e.getCause());
      };
    } catch (CancellationException e) {
      throw new StorageException.Unavailable("the count was given up", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StorageException.Unavailable("cannot count: interrupted", e);
    }
  }

  @Override
  public void close() {
    task.cancel(true);
  }
}
