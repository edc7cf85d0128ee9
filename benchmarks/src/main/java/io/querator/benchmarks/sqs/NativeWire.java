package io.querator.benchmarks.sqs;

import io.querator.cli.bench.LeanClient;
import io.querator.client.Call;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/// Querator's own JSON API.
record NativeWire(LeanClient http, String queue, String clientId) implements Wire {
  private static final String HEADERS = "Content-Type: application/json\r\n";
  private static final String ITEM = "{\"utf8\":\"" + BODY + "\"}";

  NativeWire(LeanClient http, String queue) {
    this(http, queue, UUID.randomUUID().toString());
  }

  @Override
  public void send(int count) throws IOException {
    post(
        Call.QUEUE_PRODUCE,
        "\"items\":[" + String.join(",", Collections.nCopies(count, ITEM)) + "]");
  }

  @Override
  public List<String> receive(int count) throws IOException {
    String leased =
        post(Call.QUEUE_LEASE, "\"client_id\":\"" + clientId + "\",\"batch_size\":" + count);
    return Wire.values(leased, "\"id\":\"", '"');
  }

  @Override
  public void delete(List<String> ids) throws IOException {
    post(Call.QUEUE_COMPLETE, "\"ids\":[\"" + String.join("\",\"", ids) + "\"]");
  }

  private String post(Call<?, ?> call, String fields) throws IOException {
    String body = "{\"queue_name\":\"" + queue + "\",\"request_timeout\":\"1m\"," + fields + "}";
    return http.post(call.path(), HEADERS, body);
  }
}
