package io.querator.service.health;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes advice for operators.
public final class Remedies {
  private static final Pattern PLAIN = Pattern.compile("[\\w./:-]+");
  private static final String END_SESSION =
      "Wait for the session that holds the lock, or end that session. Calls then succeed again without a restart.";

  private record Rule(Pattern error, String remedy) {
    Rule(String error, String remedy) {
      this(Pattern.compile("\\b(" + error + ")\\b", Pattern.CASE_INSENSITIVE), remedy);
    }
  }

  private static final List<Rule> RULES =
      List.of(
          // These errors come first, because they quote statements or rows with arbitrary words.
          new Rule("is locked by", END_SESSION),
          new Rule("damaged", "Repair the record that the error names. Nothing has been deleted."),
          new Rule(
              "different database",
              "Point this node's URL to the database that the other nodes use."),
          new Rule(
              "password|authentication|authenticating|access denied|account is locked|log in",
              "Check that the node's user and its password or password file are those that the database expects."),
          new Rule("lock|locked", END_SESSION),
          new Rule(
              "does not exist|doesn't exist|is missing",
              "Check that the storage's URL points to the right database. If a table was renamed or dropped, rename it back or restore it from a backup. If the backup lacks it too, see 'A table is missing' in the troubleshooting guide."),
          new Rule("no space left|is full|disk full", "Free some space on the database's disk."),
          new Rule(
              "read-only",
              "Point the storage's URL to the primary, or make the database writable."),
          new Rule(
              "permission denied|command denied|not authorized",
              "Grant the node's database user its privileges again."),
          new Rule(
              "not configured", "Add the storage to the node's settings, and restart the node."),
          new Rule(
              "hangs|took longer|take too long|within \\d+ ms|loading|standby",
              "Check the database for locks, a long transaction that keeps dead rows, a slow disk, or a synchronous standby that is down."));

  private Remedies() {}

  /// Returns a command in backticks, which can be pasted into a shell as it is.
  ///
  /// @param options empty, or with a leading space
  public static String command(String name, String options, List<String> arguments) {
    String quoted = arguments.stream().map(Remedies::quote).collect(Collectors.joining(" "));
    boolean looksLikeOption = arguments.stream().anyMatch(word -> word.startsWith("-"));
    return "`querator "
        + name
        + (looksLikeOption ? options + " -- " + quoted : " " + quoted + options)
        + "`";
  }

  private static String quote(String word) {
    return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /// Chooses the advice for a database's error. The error is shown too, so an unknown or translated
  /// message only makes the advice less specific.
  static String of(String error) {
    return RULES.stream()
        .filter(rule -> rule.error().matcher(error).find())
        .map(Rule::remedy)
        .findFirst()
        .orElse(
            "Check the database, its log and the network connection to it. The node keeps retrying.");
  }
}
