package io.querator.storage.item;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Reduces an error to its *cause*, so that errors can be grouped: the first line, with numbers,
/// ids and email addresses masked.
///
/// For example, `gateway timeout for order 17` and `gateway timeout for order 18` both have the
/// cause `gateway timeout for order <n>`. Status codes are kept, so `HTTP 404` and `HTTP 500` are
/// different causes.
public final class ErrorCause {
  /// The length of a cause, in code points.
  private static final int LENGTH_MAX = 200;

  /// How much of a line is masked. Masking shortens the line.
  private static final int LINE_MAX = 600;

  /// Python prints the exception below its stack trace.
  private static final String PYTHON_TRACE = "Traceback (most recent call last):";

  private static final Pattern EMAIL =
      Pattern.compile("(?<![\\w.+-])[\\w.+-]++@[\\w-]++\\.[\\w.-]*\\w");
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /// A run of letters and digits that contains a digit.
  private static final Pattern WORD_WITH_DIGIT =
      Pattern.compile("(?<!\\p{Alnum})\\p{Alpha}*+\\d\\p{Alnum}*+");

  /// Dates, times, addresses and decimals become one number.
  private static final Pattern NUMBERS = Pattern.compile("<n>(?:[-+.,:/T]<n>)++Z?");

  private static final Pattern NUMBER = Pattern.compile("\\d++");
  private static final Pattern NUMBER_WITH_UNIT =
      Pattern.compile("(?:\\d++(?:[hmsTZ]|[mun]s|[kKMG]i?B|min)?)++");

  /// Such as `S3`, `utf8`, `sha256` and `Http2Exception`.
  private static final Pattern NAME =
      Pattern.compile("(?=.{1,5}$)\\p{Alpha}{1,3}\\d+|(?i:sha|base)\\d+|.*(?:Exception|Error)");

  private static final Pattern ID =
      Pattern.compile("\\p{Alnum}{16,}|\\p{XDigit}{6,}|(?=.{6}).*\\d\\p{Alpha}+\\d.*");
  private static final Pattern BEFORE_STATUS =
      Pattern.compile(
          "(?i)(?:\\b(?:http|http/[\\d.]+|status|errno|exit|signal|sqlstate)|(?:status|exit|error|response)[ _]?code)[ :=]{1,2}$");
  private static final Pattern LEADING_STATUS = Pattern.compile("(?:^|: )[1-5]\\d\\d [A-Z\\d]");

  /// The longest text that [#BEFORE_STATUS] looks for.
  private static final int BEFORE_STATUS_MAX = 16;

  private ErrorCause() {}

  /// @return empty for an empty error
  public static String of(String error) {
    String line = cut(summary(error), LINE_MAX);
    String named = UUID.matcher(EMAIL.matcher(line).replaceAll("<email>")).replaceAll("<id>");
    String masked = WORD_WITH_DIGIT.matcher(named).replaceAll(word -> masked(word, named));
    return cut(NUMBERS.matcher(masked).replaceAll("<n>"), LENGTH_MAX).strip();
  }

  /// Whether `error` has the cause `cause`, which may also be given as another error of that cause.
  public static boolean matches(String cause, String error) {
    String own = of(error);
    return own.equals(cause) || own.equals(of(cause));
  }

  /// Whether `error` contains `text`. The text `*` stands for any error.
  public static boolean contains(String error, String text) {
    return text.equals("*") ? !error.isEmpty() : error.contains(text);
  }

  /// Returns the first line of an error, or the exception of a Python traceback.
  public static String summary(String error) {
    String text = error.strip();
    String first = text.lines().findFirst().orElse("");
    if (!first.endsWith(PYTHON_TRACE)) {
      return first;
    }
    List<String> unindented = text.lines().skip(1).filter(line -> !line.startsWith(" ")).toList();
    return unindented.isEmpty() ? first : first.replace(PYTHON_TRACE, unindented.getLast());
  }

  private static String masked(MatchResult match, String line) {
    String word = match.group();
    if (NUMBER.matcher(word).matches()) {
      return isStatus(match, line) ? word : "<n>";
    }
    if (NAME.matcher(word).matches()) {
      return word;
    }
    boolean isId = !NUMBER_WITH_UNIT.matcher(word).matches() && ID.matcher(word).matches();
    return isId ? "<id>" : NUMBER.matcher(word).replaceAll("<n>");
  }

  private static boolean isStatus(MatchResult number, String line) {
    int start = number.start();
    return BEFORE_STATUS
            .matcher(line)
            .useTransparentBounds(true)
            .region(Math.max(0, start - BEFORE_STATUS_MAX), start)
            .find()
        || LEADING_STATUS
            .matcher(line)
            .region(Math.max(0, start - 2), line.length())
            .useAnchoringBounds(false)
            .lookingAt();
  }

  private static String cut(String text, int codePoints) {
    return text.codePointCount(0, text.length()) <= codePoints
        ? text
        : text.substring(0, text.offsetByCodePoints(0, codePoints));
  }
}
