package io.querator.node.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

/// Calls one queue in hand-written JSON, as a program without an SDK does. In the fields of a
/// request, `'` stands for `"`.
public record PlainWorker(ApiClient api, String queue) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// @param call such as `queue.lease`
  /// @param fields the fields other than `queue_name`, as a format for `values`
  public Answer send(String call, String fields, Object... values) {
    String more = fields.isEmpty() ? "" : "," + String.format(fields, values);
    return api.json("/v1/" + call, "{'queue_name':'" + queue + "'" + more + "}");
  }

  /// Like [#send], for a call that must succeed.
  public JsonNode ok(String call, String fields, Object... values) {
    Answer answer = send(call, fields, values);
    assertThat(answer.ok()).as("%s: %s", call, answer).isTrue();
    return read(answer);
  }

  public static JsonNode read(Answer answer) {
    try {
      return JSON.readTree(answer.text());
    } catch (JsonProcessingException e) {
      throw new AssertionError("not JSON: " + answer, e);
    }
  }
}
