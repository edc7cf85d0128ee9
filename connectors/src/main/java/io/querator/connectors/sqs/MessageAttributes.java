package io.querator.connectors.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.UnsafeByteOperations;
import io.querator.client.message.ItemAttribute;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/// Reads, validates, hashes and writes the attributes of a message. Lists of attributes are sorted
/// by name.
final class MessageAttributes {
  private static final int COUNT_MAX = 10;
  private static final int LENGTH_MAX = 256;
  private static final byte TEXT_MARK = 1;
  private static final byte BINARY_MARK = 2;

  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{Nd}_.-]++");
  private static final Pattern RESERVED = Pattern.compile("(?i)(?:aws|amazon)\\.");
  private static final Pattern TYPE = Pattern.compile("(?s)(?:String|Number|Binary)(?:\\..+)?");
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?+(?:[0-9]++\\.?+[0-9]*+|\\.[0-9]++)(?:[eE][+-]?+[0-9]++)?+");

  private MessageAttributes() {}

  /// Reads the map in the parameter `name`, without validating its entries.
  static List<ItemAttribute> read(Parameters parameters, String name) {
    List<ItemAttribute> attributes = new ArrayList<>();
    parameters
        .structuresByName(name)
        .forEach((key, value) ->
            attributes.add(
                ItemAttribute.newBuilder()
                    .setName(key)
                    .setType(requireNonNullElse(value.text("DataType"), ""))
                    .setText(requireNonNullElse(value.text("StringValue"), ""))
                    .setBytes(UnsafeByteOperations.unsafeWrap(value.binary("BinaryValue")))
                    .build()));
    return attributes;
  }

  static ItemAttribute string(String name, String value) {
    return ItemAttribute.newBuilder().setName(name).setType("String").setText(value).build();
  }

  /// How much the attributes add to the size of a message.
  static long bytes(List<ItemAttribute> attributes) {
    long bytes = 0;
    for (ItemAttribute attribute : attributes) {
      bytes += attribute.getName().getBytes(UTF_8).length;
      bytes += attribute.getType().getBytes(UTF_8).length;
      bytes += attribute.getText().getBytes(UTF_8).length + attribute.getBytes().size();
    }
    return bytes;
  }

  /// @throws SqsException if SQS does not allow these attributes
  static void check(List<ItemAttribute> attributes) {
    if (attributes.size() > COUNT_MAX) {
      throw SqsException.invalid(
          "Number of message attributes [%d] exceeds the allowed maximum [%d]."
              .formatted(attributes.size(), COUNT_MAX));
    }
    for (ItemAttribute attribute : attributes) {
      checkName(attribute.getName());
      checkValue(attribute);
    }
  }

  private static void checkName(String name) {
    if (!NAME.matcher(name).matches() || name.codePointCount(0, name.length()) > LENGTH_MAX) {
      throw invalid(name, "must have a name of 1 to 256 letters, digits, '_', '-' and '.'.");
    }
    if (name.startsWith(".") || name.endsWith(".") || name.contains("..")) {
      throw invalid(name, "must not have a '.' first, last or twice in a row in its name.");
    }
    if (RESERVED.matcher(name).lookingAt()) {
      throw invalid(name, "must not have a name that begins with 'AWS.' or 'Amazon.'.");
    }
  }

  private static void checkValue(ItemAttribute attribute) {
    String name = attribute.getName();
    String type = attribute.getType();
    if (!TYPE.matcher(type).matches() || !MessageText.isValid(type, LENGTH_MAX)) {
      throw invalid(
          name,
          "must have the type String, Number or Binary, with an optional '.label', in up to 256"
              + " characters.");
    }
    boolean hasText = !attribute.getText().isEmpty();
    boolean hasBytes = !attribute.getBytes().isEmpty();
    if (isBinary(attribute) ? !hasBytes : !hasText) {
      throw invalid(name, "must contain a non-empty value of type '" + type + "'.");
    }
    if (hasText && hasBytes) {
      throw invalid(name, "must not have both a StringValue and a BinaryValue.");
    }
    if (!MessageText.isValid(attribute.getText())) {
      throw invalid(name, "must contain only the characters " + MessageText.ALLOWED + ".");
    }
    if (type.startsWith("Number") && !NUMBER.matcher(attribute.getText()).matches()) {
      throw invalid(name, "must contain a decimal number.");
    }
  }

  private static SqsException invalid(String name, String rule) {
    return SqsException.invalid(
        "Message (user) attribute '" + SqsException.quoted(name) + "' " + rule);
  }

  /// Whether both protocols can carry an attribute that a native producer has set.
  static boolean isDeliverable(ItemAttribute attribute) {
    return !(attribute.getText().isEmpty() && attribute.getBytes().isEmpty())
        && MessageText.isValid(attribute.getName())
        && MessageText.isValid(attribute.getType())
        && MessageText.isValid(attribute.getText());
  }

  /// Adds the MD5 of the attributes to `result`, unless there are none. The encoding is that of
  /// "Calculating the MD5 message digest for message attributes" in the SQS developer guide.
  static void putMd5(ObjectNode result, String member, List<ItemAttribute> attributes) {
    if (attributes.isEmpty()) {
      return;
    }
    MessageDigest md5 = Digests.md5();
    for (ItemAttribute attribute : attributes) {
      boolean binary = isBinary(attribute);
      update(md5, attribute.getName().getBytes(UTF_8));
      update(md5, attribute.getType().getBytes(UTF_8));
      md5.update(binary ? BINARY_MARK : TEXT_MARK);
      update(
          md5, binary ? attribute.getBytes().toByteArray() : attribute.getText().getBytes(UTF_8));
    }
    result.put(member, HexFormat.of().formatHex(md5.digest()));
  }

  private static void update(MessageDigest md5, byte[] bytes) {
    md5.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
    md5.update(bytes);
  }

  static ObjectNode json(List<ItemAttribute> attributes) {
    ObjectNode json = Json.object();
    for (ItemAttribute attribute : attributes) {
      ObjectNode value = json.putObject(attribute.getName());
      if (isBinary(attribute)) {
        value.put(
            "BinaryValue", Base64.getEncoder().encodeToString(attribute.getBytes().toByteArray()));
      } else {
        value.put("StringValue", attribute.getText());
      }
      value.put("DataType", attribute.getType());
    }
    return json;
  }

  private static boolean isBinary(ItemAttribute attribute) {
    return attribute.getType().startsWith("Binary");
  }
}
