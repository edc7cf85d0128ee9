package io.querator.cli.item;

import io.querator.cli.text.UsageException;
import io.querator.client.message.QueueRedriveRequest;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.storage.item.ErrorCause;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Narrows a command to the items with certain errors.
public final class ErrorFilter {
  @Option(
      names = "--error",
      paramLabel = "TEXT",
      description = "only items whose last error contains this text; '*' matches any error")
  private @Nullable String error;

  @Option(
      names = "--cause",
      paramLabel = "TEXT",
      description = "only items whose last error has this cause, or the same cause as this error")
  private @Nullable String cause;

  /// The value of the option that was given.
  public Optional<String> text() {
    if (error != null && cause != null) {
      throw new UsageException("give only one of --error and --cause");
    }
    return Optional.ofNullable(error == null ? cause : error);
  }

  /// An empty text selects the items without an error. It must not select all items, because it may
  /// come from a variable that is not set.
  private boolean isCause() {
    return cause != null || "".equals(error);
  }

  boolean matches(String itemError) {
    return text()
        .map(text ->
            isCause() ? ErrorCause.matches(text, itemError) : ErrorCause.contains(itemError, text))
        .orElse(true);
  }

  void addTo(StorageItemsSearchRequest.Builder search) {
    text().ifPresent(isCause() ? search::setCause : search::setError);
  }

  /// The value of `--error`, for a command that compares it with the whole error.
  public String exactText() {
    if (error == null || cause != null) {
      throw new UsageException("--exact needs --error, and does not go with --cause");
    }
    return error;
  }

  public void addTo(QueueRedriveRequest.Builder redrive) {
    text()
        .ifPresent(text -> redrive.setError(text).setErrorMatch(isCause() ? "cause" : "contains"));
  }
}
