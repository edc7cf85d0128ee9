package io.querator.api.work;

import com.google.protobuf.UnsafeByteOperations;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.field.ItemFlows;
import io.querator.client.Limits;
import io.querator.client.Text;
import io.querator.client.message.ItemAttribute;
import io.querator.storage.item.ItemAttributes;
import io.querator.storage.item.ItemAttributes.Attribute;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// Validates and converts an item's `attributes`, `trace_header` and `deduplication_id`. They may
/// contain only the characters of XML 1.0, so that every SQS client can receive them.
final class AttributeFields {
  private static final Pattern TYPE =
      Pattern.compile("(String|Number|Binary)(\\..*)?", Pattern.DOTALL);
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

  private AttributeFields() {}

  /// @throws ReplyException if a field is invalid
  static ItemAttributes of(List<ItemAttribute> given, String traceHeader, String deduplicationId) {
    if (given.isEmpty() && traceHeader.isEmpty() && deduplicationId.isEmpty()) {
      return ItemAttributes.NONE;
    }
    checkCharacters("trace_header", traceHeader);
    if (Text.utf8Bytes(traceHeader) > Limits.ITEM_TRACE_HEADER_BYTES_MAX) {
      throw Refusals.invalid("trace_header is invalid; cannot be greater than '4096' bytes");
    }
    checkCharacters("deduplication_id", deduplicationId);
    ItemFlows.checkName("deduplication_id", deduplicationId);
    checkList(given);
    return new ItemAttributes(
        given.stream().map(AttributeFields::stored).toList(), traceHeader, deduplicationId);
  }

  private static void checkList(List<ItemAttribute> given) {
    if (given.size() > Limits.ITEM_ATTRIBUTES_MAX) {
      throw invalid("an item can have 10 attributes but received " + given.size());
    }
    if (given.stream().mapToLong(AttributeFields::size).sum() > Limits.ITEM_ATTRIBUTES_BYTES_MAX) {
      throw invalid("cannot be greater than '1048576' bytes");
    }
    if (given.stream().map(ItemAttribute::getName).distinct().count() < given.size()) {
      throw invalid("each name may occur only once");
    }
  }

  private static long size(ItemAttribute one) {
    return (long) one.getBytes().size()
        + Text.utf8Bytes(one.getName())
        + Text.utf8Bytes(one.getType())
        + Text.utf8Bytes(one.getText());
  }

  private static Attribute stored(ItemAttribute one) {
    String name = one.getName();
    String type = one.getType();
    List.of(name, type, one.getText()).forEach(text -> checkCharacters("attributes", text));
    if (!hasAllowedLength(name)) {
      throw invalid("a name has 1 to 256 characters");
    }
    if (!hasAllowedLength(type) || !TYPE.matcher(type).matches()) {
      throw invalid(
          "the type of '%s' must be String, Number or Binary, with an optional '.label', and have at most 256 characters"
              .formatted(name));
    }
    Attribute asText = new Attribute(name, type, one.getText());
    boolean binary = asText.isBinary();
    if (one.getBytes().isEmpty() == binary || one.getText().isEmpty() != binary) {
      throw invalid(
          "'%s' must have a value in '%s', and no other"
              .formatted(name, binary ? "bytes" : "text"));
    }
    if (type.startsWith("Number") && !NUMBER.matcher(one.getText()).matches()) {
      throw invalid("the text of '%s' must be a decimal number".formatted(name));
    }
    return binary
        ? new Attribute(
            name, type, Base64.getEncoder().encodeToString(one.getBytes().toByteArray()))
        : asText;
  }

  private static boolean hasAllowedLength(String text) {
    return !text.isEmpty()
        && text.codePointCount(0, text.length()) <= Limits.ATTRIBUTE_NAME_CHARACTERS_MAX;
  }

  private static void checkCharacters(String field, String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c < ' ' && c != '\t' && c != '\n' && c != '\r') || c > 0xFFFD) {
        throw Refusals.invalid(
            "%s is invalid; cannot contain the character U+%04X".formatted(field, (int) c));
      }
    }
  }

  private static ReplyException invalid(String why) {
    return Refusals.invalid("attributes is invalid; " + why);
  }

  static List<ItemAttribute> messages(ItemAttributes attributes) {
    return attributes.values().stream().map(AttributeFields::message).toList();
  }

  private static ItemAttribute message(Attribute one) {
    ItemAttribute.Builder message =
        ItemAttribute.newBuilder().setName(one.name()).setType(one.type());
    return one.isBinary()
        ? message
            .setBytes(UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(one.value())))
            .build()
        : message.setText(one.value()).build();
  }
}
