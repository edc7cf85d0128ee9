package io.querator.connectors.sqs.signature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.api.CallAccess;
import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.api.RequestBody;
import io.querator.api.RequestContext;
import io.querator.connectors.sqs.SqsRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request that a test writes as text: method and target, headers, an empty line and the body.
final class TestRequest implements SqsRequest {
  /// What was reported to the audit log.
  final List<ReplyException> refusals = new ArrayList<>();

  private final List<String> head;
  private final List<String> requestLine;
  private final byte[] body;

  TestRequest(String text) {
    String[] parts = text.split("\n\n", 2);
    head = parts[0].lines().toList();
    requestLine = List.of(head.getFirst().split("[ ?]", 3));
    body = parts[1].getBytes(UTF_8);
  }

  @Override
  public String method() {
    return requestLine.getFirst();
  }

  @Override
  public String path() {
    return requestLine.get(1);
  }

  @Override
  public String query() {
    return requestLine.size() > 2 ? requestLine.get(2) : "";
  }

  @Override
  public @Nullable String header(String name) {
    return rawHeaders(name).stream().findFirst().orElse(null);
  }

  @Override
  public List<String> rawHeaders(String name) {
    return head.stream()
        .map(line -> line.split(": ", 2))
        .filter(header -> header[0].equalsIgnoreCase(name))
        .map(header -> header[1])
        .toList();
  }

  /// As on a node, the buffer is larger than the body.
  @Override
  public RequestBody readBody() {
    return new RequestBody(Arrays.copyOf(body, body.length + 7), body.length, null);
  }

  @Override
  public void refused(Caller caller, @Nullable CallAccess access, ReplyException why) {
    refusals.add(why);
  }

  @Override
  public boolean isEncrypted() {
    return false;
  }

  @Override
  public String connection() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void checkOrigin() {
    throw new UnsupportedOperationException();
  }

  @Override
  public RequestContext context(Caller caller) {
    throw new UnsupportedOperationException();
  }
}
