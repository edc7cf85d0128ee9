package io.querator.api.field;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.querator.api.Refusals;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import java.util.List;

/// Checks the fields that narrow a request down, and that select everything if they are left out.
///
/// An empty value in such a field is often an unset variable, so it is refused. Protobuf cannot
/// tell an empty list from an absent one, so its clients ask for that error with
/// `require_selector`.
public final class Selectors {
  private Selectors() {}

  /// @param names the fields' names in JSON
  /// @throws ReplyException if one of these fields was sent with an empty value
  public static void checkNotEmpty(Message request, RequestContext context, String... names) {
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      if (List.of(names).contains(field.getJsonName()) && isSentEmpty(request, context, field)) {
        throw Refusals.invalid(
            field.getJsonName()
                + " is invalid; an empty value would select everything, so give a value or leave the field out");
      }
    }
  }

  private static boolean isSentEmpty(
      Message request, RequestContext context, FieldDescriptor field) {
    if (field.isRepeated()) {
      return context.isNamed(field) && request.getRepeatedFieldCount(field) == 0;
    }
    return (context.isNamed(field) || request.hasField(field))
        && request.getField(field).equals(field.getDefaultValue());
  }

  /// Returns the error for a request that has `require_selector` and selects all items.
  public static ReplyException selectsAll() {
    return Refusals.invalid("selector is required; the request selects all items");
  }
}
