package io.querator.node.http;

import com.google.protobuf.Message;
import io.helidon.http.HeaderNames;
import io.querator.api.Api;
import io.querator.api.ReplyException;
import io.querator.api.RequestBody;
import io.querator.api.RequestContext;
import io.querator.api.codec.CodecException;
import io.querator.api.codec.Decoded;
import io.querator.api.codec.ListCodec;
import io.querator.api.codec.ListGate;
import io.querator.api.codec.MessageCodec;
import io.querator.api.codec.Writable;
import io.querator.client.BodyLimit;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.ReplyCode;
import io.querator.node.memory.RequestMemory;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves one API call over HTTP: decodes the request, makes the call and encodes the response.
final class CallRoute<Q extends Message, A extends Message> {
  /// The estimated memory overhead of a list element, over all its representations.
  private static final int ELEMENT_BYTES = 512;

  private static final int ENTRY_BYTES = 160;
  private static final int ELEMENTS_AT_ONCE = 64;

  /// The JSON of a larger message is not held in memory.
  private static final int BUFFERED_BYTES_MAX = 512 << 10;

  private static final int HUGE_BODY_BYTES = 8 << 20;

  /// The calls whose lists are limited.
  private static final Set<String> BATCH_CALLS =
      Set.of(
          Call.QUEUE_PRODUCE.path(),
          Call.QUEUE_COMPLETE.path(),
          Call.QUEUE_RETRY.path(),
          Call.QUEUE_EXTEND.path(),
          Call.QUEUE_RELEASE.path(),
          Call.QUEUE_CHECKPOINT_BATCH.path(),
          Call.QUEUE_NEXT.path());

  private final Api api;
  private final Call<Q, A> call;
  private final BodyLimit bodyLimit;
  private final MessageCodec<Q> requests;
  private final MessageCodec<A> answers;

  /// Null unless the answer is a streamed list.
  private final @Nullable ListCodec<Message> lists;

  /// How many elements are decoded. It is one more than is allowed, so that the handler notices.
  private final int elementsMax;

  CallRoute(Api api, Call<Q, A> call, HttpSettings settings) {
    this.api = api;
    this.call = call;
    bodyLimit =
        call.bodyLimit().equals(Limits.PRODUCE_BODY) ? settings.produceBody() : call.bodyLimit();
    requests = MessageCodec.of(call.request());
    answers = MessageCodec.of(call.answer());
    lists =
        api.streamedElement(call).map(element -> ListCodec.of(call.answer(), element)).orElse(null);
    elementsMax = elementsMax(call);
  }

  private static int elementsMax(Call<?, ?> call) {
    if (call.equals(Call.QUEUE_SPLIT)) {
      return Limits.FOLLOW_UPS_MAX + 1;
    }
    return BATCH_CALLS.contains(call.path()) ? Limits.PRODUCE_ITEMS_MAX + 1 : Integer.MAX_VALUE;
  }

  /// Makes the call. The body of the answer is empty if it has been streamed.
  Answer answer(Exchange exchange, BodyFormat accepted) {
    RequestContext context = exchange.context();
    ListAnswer<Message> list =
        lists == null ? null : new ListAnswer<>(accepted.write(lists), accepted, exchange);
    if (list != null) {
      context.streamTo(list::add);
    }
    Supplier<Body> sent = exchange.expectBody(bodyLimit);
    try {
      A answer = api.readAndCall(call, () -> read(exchange, sent.get(), context), context);
      Writable body = list == null ? encode(answer, accepted) : list.end();
      return Answer.success(body, accepted, context);
    } catch (ReplyException e) {
      return Answer.refusal(withAdvice(e), accepted);
    } finally {
      exchange.endWatch();
    }
  }

  /// Explains the one body limit that a setting can raise.
  private ReplyException withAdvice(ReplyException refusal) {
    return call.bodyLimit().equals(Limits.PRODUCE_BODY)
            && refusal.text().equals(Body.tooLarge(bodyLimit).text())
        ? new ReplyException(
            refusal.code(), refusal.text(), Map.of("advice", Limits.PRODUCE_BODY_ADVICE))
        : refusal;
  }

  /// Makes a call that another node has sent as a frame. A list is not streamed.
  Answer answer(Frame frame, BodyFormat accepted, RequestContext context, RequestMemory memory) {
    A answer = api.readAndCall(call, () -> read(frame, context, memory), context);
    return Answer.success(accepted.encode(answers, answer), accepted, context);
  }

  private Writable encode(A answer, BodyFormat accepted) {
    return accepted == BodyFormat.JSON && answer.getSerializedSize() > BUFFERED_BYTES_MAX
        ? answers.streamJson(answer)
        : accepted.encode(answers, answer);
  }

  private Q read(Exchange exchange, Body body, RequestContext context) {
    BodyFormat.checkEncoding(exchange.header(HeaderNames.CONTENT_ENCODING));
    Q request = decode(body, exchange.header(HeaderNames.CONTENT_TYPE), context, exchange.memory());
    context.withDisconnect(exchange.watch());
    return request;
  }

  private Q read(Frame frame, RequestContext context, RequestMemory memory) {
    if (frame.body().length() > bodyLimit.bytes()) {
      throw Body.tooLarge(bodyLimit);
    }
    memory.reserveBody(frame.body().length());
    return decode(frame.body(), frame.contentType(), context, memory);
  }

  private Q decode(
      Body body, @Nullable String contentType, RequestContext context, RequestMemory memory) {
    BodyFormat format = BodyFormat.ofRequest(contentType);
    if (format == BodyFormat.JSON && body.length() > HUGE_BODY_BYTES) {
      // The parser holds a string twice in UTF-16, beside two of the four reserved copies.
      memory.reserveDecoded(Math.max(0, 4L * body.longestJsonString() - 2L * body.length()));
    }
    Decoded<Q> request;
    try {
      request = format.decode(requests, body, gate(memory));
    } catch (CodecException e) {
      throw new ReplyException(ReplyCode.CLIENT_CONTENT_ERROR, e.text(), e.hint().details());
    }
    context.withBody(request, new RequestBody(body.bytes(), body.length(), contentType));
    return request.message();
  }

  private ListGate gate(RequestMemory memory) {
    return new ListGate() {
      @Override
      public boolean keep(int count) {
        if (count > elementsMax) {
          return false;
        }
        nested(count);
        return true;
      }

      @Override
      public void entry(int count) {
        if (count % ELEMENTS_AT_ONCE == 0) {
          memory.reserveDecoded(ELEMENTS_AT_ONCE * ENTRY_BYTES);
        }
      }

      @Override
      public void nested(int count) {
        if (count % ELEMENTS_AT_ONCE == 0) {
          memory.reserveDecoded(ELEMENTS_AT_ONCE * ELEMENT_BYTES);
        }
      }
    };
  }
}
