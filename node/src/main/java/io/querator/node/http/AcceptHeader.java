package io.querator.node.http;

import static java.util.Comparator.comparingDouble;

import io.querator.api.ReplyException;
import io.querator.client.ReplyCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses between JSON and Protobuf for a response.
final class AcceptHeader {
  private AcceptHeader() {}

  /// Like [#preferred(String)], but a Protobuf request without the header is answered in Protobuf.
  static @Nullable BodyFormat preferred(@Nullable String accept, @Nullable String contentType) {
    boolean isSilent = accept == null || accept.isEmpty();
    return isSilent && contentType != null && BodyFormat.named(contentType) == BodyFormat.PROTOBUF
        ? BodyFormat.PROTOBUF
        : preferred(accept);
  }

  /// Returns the client's preferred format. The first media range takes precedence over the weights
  /// of the others, because existing clients rely on that.
  ///
  /// @param accept all `Accept` headers joined with commas, or null if there is none
  /// @return null if the client accepts no supported format
  static @Nullable BodyFormat preferred(@Nullable String accept) {
    return switch (accept) {
      case null -> BodyFormat.JSON;
      // The most common values skip the parser.
      case "*/*", "application/json" -> BodyFormat.JSON;
      case "application/protobuf" -> BodyFormat.PROTOBUF;
      // Previous release: the SDKs and the nodes send this parameter for its sake.
      case "application/json;fields=all" -> BodyFormat.JSON;
      case "application/protobuf;fields=all" -> BodyFormat.PROTOBUF;
      default -> best(MediaRange.list(accept));
    };
  }

  private static @Nullable BodyFormat best(List<MediaRange> ranges) {
    Set<BodyFormat> refused = EnumSet.noneOf(BodyFormat.class);
    for (MediaRange range : ranges) {
      BodyFormat format = BodyFormat.named(range.type());
      if (format != null && range.weight() <= 0 && !range.isWild()) {
        refused.add(format);
      }
    }
    return Stream.concat(
            ranges.stream().limit(1),
            ranges.stream().sorted(comparingDouble(MediaRange::weight).reversed()))
        .filter(range -> range.weight() > 0)
        .flatMap(range -> Stream.ofNullable(formatOf(range, refused)))
        .findFirst()
        .orElse(null);
  }

  private static @Nullable BodyFormat formatOf(MediaRange range, Set<BodyFormat> refused) {
    BodyFormat format = BodyFormat.named(range.type());
    if (range.isWild() && refused.contains(BodyFormat.JSON)) {
      format = BodyFormat.PROTOBUF;
    }
    return format == null || refused.contains(format) ? null : format;
  }

  static ReplyException refusal(String accept) {
    return new ReplyException(
        ReplyCode.CLIENT_CONTENT_ERROR,
        "Accept header '"
            + BodyFormat.firstRange(accept)
            + "' is invalid format or unrecognized content type, only [application/json,application/protobuf] are"
            + " supported by this method");
  }
}
