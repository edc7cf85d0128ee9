package io.querator.api.diagnose;

import io.querator.api.Texts;
import io.querator.client.Text;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Formats numbers, durations and names for use in sentences.
final class Words {
  private static final int NAME_BYTES_MAX = 100;
  private static final int LISTED_MAX = 10;

  private Words() {}

  /// Formats a count with its noun, such as `1 item` or `1,204 items`.
  static String count(long count, String thing) {
    return number(count) + " " + thing + (count == 1 ? "" : "s");
  }

  static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /// Formats a duration with at most two units. The smaller unit only appears where it matters, as
  /// in `2 min 48 s` but `31 min`.
  static String time(Duration time) {
    long seconds = time.plusMillis(500).toSeconds();
    if (seconds < 1) {
      return "less than 1 s";
    }
    if (seconds < 60) {
      return seconds + " s";
    }
    long minutes = seconds / 60;
    if (minutes < 60) {
      return minutes + " min" + rest(minutes < 10 ? seconds % 60 : 0, "s");
    }
    long hours = minutes / 60;
    return hours < 48
        ? hours + " h" + rest(hours < 10 ? minutes % 60 : 0, "min")
        : hours / 24 + " days" + rest(hours < 240 ? hours % 24 : 0, "h");
  }

  private static String rest(long count, String unit) {
    return count == 0 ? "" : " " + count + " " + unit;
  }

  /// Formats a list of partitions, such as `partition 3` or `partitions 0, 2 and 3`.
  static String partitions(List<Integer> indices) {
    if (indices.size() == 1) {
      return "partition " + indices.getFirst();
    }
    List<String> shown = indices.stream().limit(LISTED_MAX).map(String::valueOf).toList();
    return indices.size() > LISTED_MAX
        ? "partitions "
            + String.join(", ", shown)
            + " and "
            + (indices.size() - LISTED_MAX)
            + " more"
        : "partitions " + list(shown);
  }

  private static String list(List<String> words) {
    int last = words.size() - 1;
    return String.join(", ", words.subList(0, last)) + " and " + words.get(last);
  }

  /// Makes a user-supplied text the end of a sentence.
  static String ending(String text) {
    return text.endsWith(".") || text.endsWith("…") ? text : text + ".";
  }

  /// Quotes a user-supplied name, and shortens it if it is long.
  static String quoted(String name) {
    boolean fits = Text.utf8Bytes(name) <= NAME_BYTES_MAX;
    return "'" + (fits ? name : Texts.beginning(name, NAME_BYTES_MAX) + "…") + "'";
  }
}
