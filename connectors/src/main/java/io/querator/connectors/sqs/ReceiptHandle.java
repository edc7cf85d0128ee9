package io.querator.connectors.sqs;

import java.util.HexFormat;

/// What a consumer needs to delete a message or to change its visibility, on any node. The text is
/// a version, the item's id, and `visibleAt` in hexadecimal.
///
/// @param id the id under which the item was leased, which also identifies its partition
/// @param visibleAt the end of the visibility timeout of that receive, in microseconds since 1970
record ReceiptHandle(String id, long visibleAt) {
  private static final String VERSION = "Q1";
  private static final int ID_END = VERSION.length() + 27;
  private static final int LENGTH = ID_END + 16;

  /// The id is not checked.
  ///
  /// @throws SqsException if `text` does not have the form of a handle
  static ReceiptHandle parse(String text) {
    if (text.length() != LENGTH || !text.startsWith(VERSION)) {
      throw invalid(text);
    }
    try {
      return new ReceiptHandle(
          text.substring(VERSION.length(), ID_END),
          HexFormat.fromHexDigitsToLong(text, ID_END, LENGTH));
    } catch (IllegalArgumentException e) {
      throw invalid(text);
    }
  }

  static SqsException invalid(String text) {
    return SqsError.RECEIPT_HANDLE_IS_INVALID.because(
        "The input receipt handle \""
            + SqsException.quoted(text)
            + "\" is not a valid receipt handle.");
  }

  String text() {
    return VERSION + id + HexFormat.of().toHexDigits(visibleAt);
  }
}
