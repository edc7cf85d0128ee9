package io.querator.benchmarks.scale;

import io.querator.benchmarks.scale.ScaleOptions.Workload;
import io.querator.cli.bench.Load;
import io.querator.cli.bench.Pause;
import java.time.Duration;

/// The running producers and consumers of one [Cluster]. The methods that wait throw an unchecked
/// exception if a producer or consumer has failed.
interface Traffic extends AutoCloseable {
  static Traffic start(Cluster cluster, Workload workload) {
    if (workload.style().usesSdk()) {
      return SdkTraffic.start(cluster.uris(), workload);
    }
    return new Balanced(
        Load.cycle(
            cluster.balancer().uri(),
            Cluster.QUEUE,
            Cluster.CONNECTIONS_PER_NODE * cluster.nodes().size(),
            workload.batch(),
            workload.style().usesNext()));
  }

  /// Returns the number of completed items so far.
  long items();

  /// Lets the load run for a while.
  void pass(Duration time) throws InterruptedException;

  /// Returns the pause of the producers and consumers. [#drain] and [#close] end it.
  Pause pause();

  /// Stops the producers, and waits until all their items are completed.
  ///
  /// @return how many calls were answered with 454 and repeated, as far as that is known
  long drain() throws InterruptedException;

  @Override
  void close();

  /// The HTTP clients of `querator bench`, which only know the load balancer.
  record Balanced(Load load) implements Traffic {
    @Override
    public long items() {
      return load.items();
    }

    @Override
    public void pass(Duration time) throws InterruptedException {
      load.pass(time);
    }

    @Override
    public Pause pause() {
      return load.pause();
    }

    @Override
    public long drain() throws InterruptedException {
      load.end();
      return load.takeRepeatedCalls();
    }

    @Override
    public void close() {
      load.close();
    }
  }
}
