package io.querator.storage.catalog;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Where and how the cluster sends the items of a queue. [#toString] hides everything, because the
/// secrets, the headers and the query of the URL are confidential.
///
/// @param url empty if there are `prefixes`
/// @param secrets in the form `whsec_…`
/// @param inFlight how many requests may run at a time
/// @param format as the API names it
public record PushTarget(
    String url,
    List<String> prefixes,
    List<String> secrets,
    Map<String, String> headers,
    @JsonProperty("timeout_micros") Duration timeout,
    int inFlight,
    String format) {
  public PushTarget {
    requireNonNull(url, "url");
    prefixes = List.copyOf(prefixes);
    secrets = List.copyOf(secrets);
    headers = Map.copyOf(headers);
    requireNonNull(timeout, "timeout");
    requireNonNull(format, "format");
  }

  @Override
  public String toString() {
    return "PushTarget";
  }
}
