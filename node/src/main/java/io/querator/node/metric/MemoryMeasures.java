package io.querator.node.metric;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.querator.queue.budget.MemoryPool;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// The metrics of the memory pools.
///
/// @param queuesMax how many waiting queues of a pool get a label. The others share the empty label
record MemoryMeasures(PrometheusRegistry registry, List<MemoryPool> pools, int queuesMax) {
  void register() {
    gauge("memory_reserved_bytes", "Memory that is reserved for items.", MemoryPool::usedBytes);
    gauge("memory_max_bytes", "The size of the pool.", MemoryPool::maxBytes);
    gauge(
        "memory_wait_seconds",
        "The longest current wait for memory.",
        pool ->
            pool.waiting().stream().mapToLong(one -> one.longest().toMillis()).max().orElse(0)
                / 1e3);
    CounterWithCallback.builder()
        .name("memory_waits")
        .help("Reservations that had to wait.")
        .labelNames("pool")
        .callback(
            counter -> pools.forEach(pool -> counter.call((double) pool.waits(), pool.name())))
        .register(registry);
    GaugeWithCallback.builder()
        .name("memory_waiting")
        .help("Calls, partitions and push endpoints that wait for memory.")
        .labelNames("pool", "queue")
        .callback(gauge ->
            pools.forEach(pool ->
                waiting(pool).forEach((queue, count) -> gauge.call(count, pool.name(), queue))))
        .register(registry);
  }

  private void gauge(String name, String help, ToDoubleFunction<MemoryPool> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("pool")
        .callback(
            gauge -> pools.forEach(pool -> gauge.call(value.applyAsDouble(pool), pool.name())))
        .register(registry);
  }

  private Map<String, Integer> waiting(MemoryPool pool) {
    Map<String, Integer> counts = new HashMap<>(Map.of("", 0));
    for (MemoryPool.Waiting one : pool.waiting()) {
      boolean isLabelled = !one.account().namespace().isEmpty() && counts.size() <= queuesMax;
      counts.merge(isLabelled ? one.account().queue() : "", one.reservations(), Integer::sum);
    }
    return counts;
  }
}
