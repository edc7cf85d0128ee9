package io.querator.api.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;

/// Both encodings of one message type.
///
/// JSON is proto3 JSON as the API describes it: a field may have its JSON name or its proto name,
/// unknown and repeated fields are refused. A field named `json` is a [JsonText]. Memory is in
/// proportion to the body; the time too.
///
/// It translates between Jackson's streaming parser and Protobuf's wire format. Protobuf's own
/// `JsonFormat` builds a tree first and takes duplicates; it is the oracle of the tests.
public final class MessageCodec<M extends Message> {
  /// How deep a body may nest.
  private static final int DEPTH_MAX = 32;

  private static final int MARK_BYTES = 3;
  private static final int NAME_LENGTH_MAX = 512;
  private static final Pattern ADVICE =
      Pattern.compile(" \\((start marker|for |consider |not recognized ).*|: enable `.*");

  /// Buffers are shared, not kept per thread: an idle connection has a thread of its own but needs
  /// none.
  private static final JsonFactory JSON =
      new JsonFactoryBuilder()
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
          .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxNumberLength(JsonToWire.NUMBER_LENGTH_MAX)
                  .maxNameLength(NAME_LENGTH_MAX)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private final MessageTable table;
  private final Parser<M> parser;

  private MessageCodec(M prototype) {
    table = MessageTable.of(prototype.getDescriptorForType());
    @SuppressWarnings("unchecked") // a message's parser makes messages of its type
    Parser<M> own = (Parser<M>) prototype.getParserForType();
    parser = own;
  }

  /// @param prototype the default instance
  /// @throws IllegalArgumentException if the type has a field that the API does not use
  public static <M extends Message> MessageCodec<M> of(M prototype) {
    return new MessageCodec<>(prototype);
  }

  /// @throws CodecException if the first `length` bytes of `body` are not such a message in JSON
  public Decoded<M> decodeJson(byte[] body, int length, ListGate gate) {
    // Jackson lets overlong forms and surrogates through
    if (!UnsafeByteOperations.unsafeWrap(body, 0, length).isValidUtf8()) {
      throw new CodecException("invalid UTF-8", SyntaxHints.encoding(body, length));
    }
    WireWriter wire = new WireWriter(length);
    int start = startsWithMark(body, length) ? MARK_BYTES : 0;
    ByteString source = UnsafeByteOperations.unsafeWrap(body, start, length - start);
    JsonFactory factory = JsonText.mayBeIn(body, length) ? JsonText.withoutLimits(JSON) : JSON;
    try (JsonParser json = factory.createParser(body, start, length - start)) {
      JsonToWire rewriter = new JsonToWire(json, source, wire, gate);
      int listed = rewriter.document(table);
      return new Decoded<>(parse(wire.buffer(), wire.position()), listed, rewriter.named());
    } catch (StreamConstraintsException e) {
      throw syntaxError(e, "too deep, or a name or number is too long", Hint.NONE);
    } catch (JsonProcessingException e) {
      throw syntaxError(e, withoutAdvice(e.getOriginalMessage()), SyntaxHints.of(body, length, e));
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory", e);
    }
  }

  /// Whether there is a byte-order mark in front, as editors write it: readers may pass over it
  /// (RFC 8259, section 8.1).
  private static boolean startsWithMark(byte[] body, int length) {
    return length >= MARK_BYTES
        && body[0] == (byte) 0xEF
        && body[1] == (byte) 0xBB
        && body[2] == (byte) 0xBF;
  }

  /// @throws CodecException if the first `length` bytes of `body` are not such a message in
  ///   protobuf's wire format
  public Decoded<M> decodeProtobuf(byte[] body, int length, ListGate gate) {
    WireFilter filter = new WireFilter(body, length, table);
    int listed = filter.check(gate);
    if (filter.clean()) {
      return new Decoded<>(parse(body, length), listed, 0);
    }
    WireWriter rest = filter.copy();
    return new Decoded<>(parse(rest.buffer(), rest.position()), listed, 0);
  }

  public Encoded encodeJson(M message) {
    byte[] wire = message.toByteArray();
    ByteSink sink = new ByteSink(64 + wire.length + wire.length / 2);
    writeJsonInMemory(wire, sink);
    return sink.encoded();
  }

  /// Like [#encodeJson], for a large message. Escapes can make JSON six times as large as the
  /// message, so the text is generated twice: once for its length, and once while it is sent.
  public Writable streamJson(M message) {
    byte[] wire = message.toByteArray();
    ByteCounter counter = new ByteCounter();
    writeJsonInMemory(wire, counter);
    return new Writable() {
      @Override
      public int length() {
        return counter.bytes;
      }

      @Override
      public int heldBytes() {
        return wire.length;
      }

      @Override
      public void writeTo(OutputStream out) throws IOException {
        writeJson(wire, out);
      }
    };
  }

  private static final class ByteCounter extends OutputStream {
    private int bytes;

    @Override
    public void write(int b) {
      bytes++;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
      bytes = Math.addExact(bytes, length);
    }
  }

  private void writeJsonInMemory(byte[] wire, OutputStream out) {
    try {
      writeJson(wire, out);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory", e);
    }
  }

  void writeJson(byte[] wire, OutputStream out) throws IOException {
    try (JsonGenerator json = JSON.createGenerator(out)) {
      new WireToJson(new WireReader(wire, wire.length), json).message(table, wire.length);
    }
  }

  public Encoded encodeProtobuf(M message) {
    byte[] wire = message.toByteArray();
    return new Encoded(wire, wire.length);
  }

  private M parse(byte[] wire, int length) {
    CodedInputStream in = CodedInputStream.newInstance(wire, 0, length);
    in.setRecursionLimit(DEPTH_MAX);
    try {
      return parser.parseFrom(in);
    } catch (InvalidProtocolBufferException e) {
      throw new CodecException("cannot parse: " + e.getMessage());
    }
  }

  /// Without what Jackson tells its programmers: settings of the parser, and places of its buffer.
  private static String withoutAdvice(String message) {
    return ADVICE.matcher(message).replaceFirst("");
  }

  private static CodecException syntaxError(JsonProcessingException e, String detail, Hint hint) {
    JsonLocation place = e.getLocation();
    String where =
        place == null ? "" : " (line " + place.getLineNr() + ":" + place.getColumnNr() + ")";
    return new CodecException("syntax error" + where + ": " + detail, hint);
  }
}
