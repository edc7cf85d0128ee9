package io.querator.cli.item;

import io.querator.client.message.ItemAttribute;
import io.querator.client.message.StorageItem;
import java.util.Base64;
import java.util.List;

/// Formats the attributes of an item for people.
public final class AttributeTexts {
  /// Values can have a megabyte. The JSON output has all of it.
  private static final int VALUE_CHARACTERS_MAX = 200;

  private AttributeTexts() {}

  /// Returns a text such as `price=1.50 (Number)` for each attribute. Bytes are in base64.
  public static List<String> of(StorageItem item) {
    return item.getAttributesList().stream().map(AttributeTexts::of).toList();
  }

  private static String of(ItemAttribute attribute) {
    String value =
        attribute.getBytes().isEmpty()
            ? attribute.getText()
            : Base64.getEncoder().encodeToString(attribute.getBytes().toByteArray());
    if (value.codePointCount(0, value.length()) > VALUE_CHARACTERS_MAX) {
      value = value.substring(0, value.offsetByCodePoints(0, VALUE_CHARACTERS_MAX)) + "…";
    }
    String type = attribute.getType();
    return attribute.getName() + "=" + value + (type.equals("String") ? "" : " (" + type + ")");
  }
}
