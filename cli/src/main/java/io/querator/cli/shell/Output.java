package io.querator.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.List;

/// Where a command prints: data on stdout, everything else on stderr, both in UTF-8.
public record Output(Shell shell, Format format) {
  public boolean isJson() {
    return format.isJson();
  }

  /// Writes to stdout unchanged. The caller must have escaped any text that comes from users.
  ///
  /// @throws CommandFailure if the write fails
  public void write(String text) {
    try {
      shell.out().write(text.getBytes(UTF_8));
    } catch (IOException e) {
      throw new CommandFailure(
          "Broken pipe".equals(e.getMessage()) ? ExitStatus.PIPE_CLOSED : ExitStatus.FAILED,
          "cannot write to stdout: " + e.getMessage());
    }
  }

  /// Writes a line to stdout, with control characters escaped.
  public void line(String text) {
    write(TerminalText.safe(text) + "\n");
  }

  public void json(JsonNode value) {
    write(Json.text(value, format != Format.NDJSON) + "\n");
  }

  /// Prints `document` in the JSON formats, and `text` otherwise.
  public void report(String text, JsonNode document) {
    if (isJson()) {
      json(document);
    } else {
      text.lines().forEach(this::line);
    }
  }

  /// Reports a change: `result` in the JSON formats, and otherwise a note on stderr.
  public void done(String note, JsonNode result) {
    if (isJson()) {
      json(result);
    } else {
      note(note);
    }
  }

  public void note(String text) {
    aside(
        (isJson()
                ? Json.text(Json.object().put("note", text), false)
                : "querator: " + TerminalText.safe(text))
            + "\n");
  }

  /// @return the exit status
  public int error(CommandFailure failure) {
    if (failure.status() == ExitStatus.PIPE_CLOSED) {
      // the reader, such as head, has all that it wants
      return failure.status();
    }
    if (isJson()) {
      aside(Json.text(failure.json(), false) + "\n");
    } else {
      List<String> lines = failure.lines();
      note(lines.getFirst());
      lines.stream().skip(1).forEach(line -> aside("  " + TerminalText.safe(line) + "\n"));
    }
    return failure.status();
  }

  /// Asks the user to confirm an irreversible action.
  ///
  /// @param action such as `delete orders`
  /// @throws CommandFailure if the answer is not yes, or the command is not interactive
  public void confirm(String action) throws IOException {
    if (!shell.terminal() || isJson()) {
      throw new CommandFailure(ExitStatus.USAGE, "this would " + action + "; add --yes to do it");
    }
    aside("Really " + TerminalText.safe(action) + "? [y/N] ");
    String answer = new BufferedReader(new InputStreamReader(shell.in(), UTF_8)).readLine();
    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
      throw new CommandFailure(ExitStatus.FAILED, "nothing was changed");
    }
  }

  /// Passes on what another program wrote to its stderr.
  public void relay(byte[] bytes) {
    if (isJson()) {
      aside(Json.text(Json.object().put("stderr", new String(bytes, UTF_8)), false) + "\n");
    } else {
      aside(bytes);
    }
  }

  private void aside(String text) {
    aside(text.getBytes(UTF_8));
  }

  private void aside(byte[] bytes) {
    try {
      shell.err().write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
