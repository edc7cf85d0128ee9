package io.querator.sdk;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/// A payload that tells a driver's handler what to do; the module's README has the actions.
///
/// @param times how often a driver does it, before it just returns
/// @param script the operations of the action `script`
record Job(
    String name, @JsonProperty("do") String action, long ms, int times, List<String> script) {
  static final Duration FOR_EVER = Duration.ofHours(1);

  Job {
    script = script == null ? List.of() : List.copyOf(script);
  }

  static Job scripted(String name, String... operations) {
    return new Job(name, "script", 0, 1, List.of(operations));
  }

  static Job of(String name, String action) {
    return of(name, action, Duration.ZERO);
  }

  static Job of(String name, String action, Duration time) {
    return new Job(name, action, time.toMillis(), 1, List.of());
  }

  Job always() {
    return new Job(name, action, ms, Integer.MAX_VALUE, script);
  }

  String json() {
    return JsonMapper.shared().writeValueAsString(this);
  }
}
