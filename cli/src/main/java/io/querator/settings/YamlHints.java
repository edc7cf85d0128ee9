package io.querator.settings;

import java.util.List;
import java.util.regex.Pattern;

/// Detects hard-to-see mistakes in YAML, such as tabs or characters pasted from a web page.
final class YamlHints {
  private static final String TYPOGRAPHIC_QUOTES = "“”„‟‘’‚‛«»";

  private static final Pattern NEEDS_QUOTES = Pattern.compile("[:\\[,-]\\s*+(@|\\*(?!\\w))");

  private static final Pattern UNQUOTED_TEMPLATE = Pattern.compile("^[^'\"]*(\\{\\{|\\{%|<%)");

  private YamlHints() {}

  /// Returns a hint to append to a YAML error message, or an empty string.
  ///
  /// @param lines the lines that may have caused the error, with the most likely one last
  /// @param number the line number of the first of `lines`
  static String advice(List<String> lines, int number) {
    for (int i = lines.size() - 1; i >= 0; i--) {
      String mistake = in(lines.get(i));
      if (!mistake.isEmpty()) {
        return "; line " + (number + i) + " " + mistake;
      }
    }
    return "";
  }

  private static String in(String line) {
    String content = line.split("#", 2)[0].stripTrailing();
    String indentation = content.substring(0, content.length() - content.stripLeading().length());
    if (indentation.indexOf('\t') >= 0) {
      return "is indented with a tab: use spaces";
    }
    if (content.chars().anyMatch(c -> c > ' ' && Character.isSpaceChar(c))) {
      return "holds a no-break space, as copied from a page: type a plain one";
    }
    if (content.startsWith("```")) {
      return "belongs to the page that the text was copied from: remove it";
    }
    if (UNQUOTED_TEMPLATE.matcher(content).find()) {
      return "has a placeholder of a template: render the template first";
    }
    if (content.chars().anyMatch(c -> TYPOGRAPHIC_QUOTES.indexOf(c) >= 0)) {
      return "holds typographic quotes: type ' or \" instead, or none";
    }
    return "";
  }

  /// Returns a hint if a line with a syntax error has a value that needs quotes.
  ///
  /// @param inBrackets whether the error is between brackets or braces
  static String quotingAdvice(String line, boolean inBrackets) {
    if (NEEDS_QUOTES.matcher(line).find()) {
      return "; put a value that starts with * or @ in quotes, such as \"*/5 * * * *\"";
    }
    return inBrackets && line.contains("${")
        ? "; between brackets or braces, put \"${NAME}\" in quotes"
        : "";
  }

  /// Whether `text` is enclosed in typographic quotes, which YAML does not treat as quotes.
  static boolean isQuoted(String text) {
    return text.length() > 1
        && TYPOGRAPHIC_QUOTES.indexOf(text.charAt(0)) >= 0
        && TYPOGRAPHIC_QUOTES.indexOf(text.charAt(text.length() - 1)) >= 0;
  }
}
