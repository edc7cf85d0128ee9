package io.querator.simulation.scenario;

import java.util.List;

/// What the JVM of a seed writes to the file [#FILE].
///
/// @param trace the hash of all scheduling decisions and of all bytes on the network
public record SeedResult(
    List<String> violations,
    long simulatedSeconds,
    long steps,
    String trace,
    long processorMillis) {
  public static final String FILE = "result.json";
}
