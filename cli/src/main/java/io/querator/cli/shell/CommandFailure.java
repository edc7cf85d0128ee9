package io.querator.cli.shell;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.querator.cli.text.UsageException;
import io.querator.client.Call;
import io.querator.client.Limits;
import io.querator.client.Outcome;
import io.querator.client.QueratorException;
import io.querator.client.RefusalCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Ends a command with a message and an exit status.
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final String NO_CALL = "no such method; ";

  private final int status;
  private final int code;
  private final Map<String, String> details;
  private boolean isMultiline;

  /// @param status one of [ExitStatus]
  public CommandFailure(int status, String message) {
    this(status, message, QueratorException.NO_ANSWER, Map.of());
  }

  private CommandFailure(int status, String message, int code, Map<String, String> details) {
    super(message);
    this.status = status;
    this.code = code;
    this.details = Map.copyOf(details);
  }

  /// A failure whose message ends with lines from the log of another program. In other messages, a
  /// line break is a user's text and is printed as an escape.
  public static CommandFailure withLog(String message) {
    CommandFailure failure = new CommandFailure(ExitStatus.FAILED, message);
    failure.isMultiline = true;
    return failure;
  }

  /// Returns the failure for a call that was rejected or got no response.
  ///
  /// @param code the HTTP status, or [QueratorException#NO_ANSWER]
  public static CommandFailure ofCall(int code, String message, Map<String, String> details) {
    int status =
        switch (code) {
          case 401, 403 -> ExitStatus.KEY;
          case QueratorException.NO_ANSWER, 454, 502, 503, 504 -> ExitStatus.TRY_AGAIN;
          default ->
              RefusalCode.STOPPING.text().equals(details.get(RefusalCode.DETAIL))
                  ? ExitStatus.TRY_AGAIN
                  : ExitStatus.FAILED;
        };
    return new CommandFailure(status, message, code, details);
  }

  /// Converts an exception to a message and an exit status.
  ///
  /// @throws IllegalStateException if the exception indicates a bug in this program
  public static CommandFailure of(Exception thrown) {
    String message = String.valueOf(thrown.getMessage());
    return switch (thrown) {
      case CommandFailure failure -> failure;
      case QueratorException e ->
          ofCall(
              e.code(),
              e.outcome() == Outcome.UNKNOWN
                  ? message + " (the call may have been executed)"
                  : message,
              e.details());
      case UsageException _ -> new CommandFailure(ExitStatus.USAGE, message);
      case TrialException _ -> withLog(message);
      case UncheckedIOException e -> of(requireNonNull(e.getCause()));
      case NoSuchFileException _ ->
          new CommandFailure(ExitStatus.FAILED, message + ": no such file");
      case AccessDeniedException _ ->
          new CommandFailure(ExitStatus.FAILED, message + ": permission denied");
      case IOException _ -> new CommandFailure(ExitStatus.FAILED, message);
      default -> throw new IllegalStateException("the command failed unexpectedly", thrown);
    };
  }

  /// The same failure, after a part of the work was done.
  public CommandFailure after(String done) {
    return new CommandFailure(ExitStatus.PARTLY, getMessage() + "; " + done, code, details);
  }

  public CommandFailure withStatus(int other) {
    return new CommandFailure(other, String.valueOf(getMessage()), code, details);
  }

  public int status() {
    return status;
  }

  /// Returns the message, followed by advice if there is any.
  public String text() {
    if (RefusalCode.NO_CERTIFICATE.text().equals(details.get(RefusalCode.DETAIL))) {
      return getMessage()
          + "; give one from a CA that the node trusts with --tls-certificate and --tls-key";
    }
    if (status == ExitStatus.KEY) {
      return getMessage()
          + namespaceAdvice()
          + "; the key comes from QUERATOR_API_KEY or the context, see querator context --help";
    }
    String message = String.valueOf(getMessage());
    if (message.startsWith(NO_CALL) && Call.at(message.substring(NO_CALL.length())).isPresent()) {
      return message + "; the node is too old for this command";
    }
    return getMessage() + (details.containsKey("advice") ? "; " + details.get("advice") : "");
  }

  /// [#text()], as the lines to print.
  List<String> lines() {
    return isMultiline ? List.of(text().split("\n", -1)) : List.of(text());
  }

  ObjectNode json() {
    ObjectNode error =
        Json.object().put("message", getMessage()).put("exit_code", status).put("code", code);
    ObjectNode named = error.putObject("details");
    new TreeMap<>(details).forEach(named::put);
    return Json.object().set("error", error);
  }

  private String namespaceAdvice() {
    String namespace = details.get("namespace");
    if (namespace == null) {
      return "";
    }
    return "; the key may not create this queue in the namespace '"
        + namespace
        + "'"
        + (namespace.equals(Limits.SYSTEM_NAMESPACE)
            ? ", which is the default, so give the queue a namespace if the key is for another one"
            : "");
  }
}
