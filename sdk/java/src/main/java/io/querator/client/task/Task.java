package io.querator.client.task;

import io.querator.client.work.NewItem;
import io.querator.client.work.OutboxRow;
import java.time.Duration;
import java.time.ZoneId;
import java.util.function.UnaryOperator;

/// One definition of a kind of job, for its producers, its handler and its result. It contains no
/// handler, so a producer does not depend on the worker's code. Immutable: each method that sets an
/// option returns a changed copy.
///
/// ```java
/// static final TaskQueue SHOP = TaskQueue.named("shop").keep(Duration.ofDays(1));
/// static final Task<Order, Invoice> INVOICE = SHOP.task("invoice", Order.class, Invoice.class);
///
/// Invoice invoice = tasks.enqueue(INVOICE, new Order(17)).result(Duration.ofSeconds(30));
/// ```
///
/// @param <P> the payload, which is sent as a JSON object. For other classes, see [ObjectTask]
/// @param <R> the result, which is stored as JSON
public final class Task<P extends Record, R> extends ObjectTask<P, R> {
  Task(ObjectTask<P, R> definition) {
    super(definition);
  }

  @Override
  public Task<P, R> using(UnaryOperator<NewItem> more) {
    return new Task<>(super.using(more));
  }

  @Override
  public Task<P, R> maxAttempts(int value) {
    return new Task<>(super.maxAttempts(value));
  }

  @Override
  public Task<P, R> retryOn(Class<? extends Throwable> type) {
    return new Task<>(super.retryOn(type));
  }

  @Override
  public Task<P, R> failureBody() {
    return new Task<>(super.failureBody());
  }

  @Override
  public Task<P, R> namedZones() {
    return new Task<>(super.namedZones());
  }

  @Override
  public Task<P, R> cron(String expression, P payload) {
    return new Task<>(super.cron(expression, payload));
  }

  @Override
  public Task<P, R> cron(String expression, ZoneId zone, P payload) {
    return new Task<>(super.cron(expression, zone, payload));
  }

  @Override
  public Task<P, R> every(Duration interval, P payload) {
    return new Task<>(super.every(interval, payload));
  }

  @Override
  public Task<P, R> overlap(Overlap value) {
    return new Task<>(super.overlap(value));
  }

  @Override
  public Task<P, R> catchUp(Duration value) {
    return new Task<>(super.catchUp(value));
  }

  @Override
  public Task<P, R> jitter(Duration value) {
    return new Task<>(super.jitter(value));
  }

  @Override
  public Task<P, R> noCron() {
    return new Task<>(super.noCron());
  }

  // Compiled programs call the next two methods with a parameter of type Record.

  @Override
  public NewItem item(P payload) {
    return super.item(payload);
  }

  @Override
  public OutboxRow outboxRow(P payload) {
    return super.outboxRow(payload);
  }
}
