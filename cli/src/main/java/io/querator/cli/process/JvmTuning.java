package io.querator.cli.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The initial heap, inlining limits and huge pages of a child node. They are the same as in
/// `bin/run-java`, which explains them.
final class JvmTuning {
  /// The directory in which Linux describes its transparent huge pages.
  static final Path HUGE_PAGE_SETTINGS = Path.of("/sys/kernel/mm/transparent_hugepage");

  private static final Pattern HEAP =
      Pattern.compile(
          "-Xm[snx]|HeapSize|InitialRAM|NewSize|GCTimeRatio|\\+Use(Serial|Parallel|Z|Shenandoah)GC"
              + "|(^|\\s)@|VMOptionsFile|-XX:Flags=");
  private static final Pattern INLINING = Pattern.compile("FreqInlineSize|InlineSmallCode");
  private static final Pattern PAGES = Pattern.compile("HugePages|LargePages|UseZGC");

  private JvmTuning() {}

  /// @param given the node's other JVM options, which take precedence
  static List<String> options(String given, Path hugePageSettings) {
    List<String> options = new ArrayList<>();
    if (!HEAP.matcher(given).find()) {
      options.addAll(List.of("-XX:InitialHeapSize=128m", "-XX:GCTimeRatio=4"));
    }
    if (!INLINING.matcher(given).find()) {
      options.addAll(List.of("-XX:FreqInlineSize=150", "-XX:InlineSmallCode=1000"));
    }
    if (!PAGES.matcher(given).find() && offersHugePages(hugePageSettings)) {
      options.add("-XX:+UseTransparentHugePages");
    }
    return options;
  }

  private static boolean offersHugePages(Path settings) {
    try {
      return Files.readString(settings.resolve("enabled")).contains("[madvise]")
          && Files.readString(settings.resolve("hpage_pmd_size")).strip().equals("2097152");
    } catch (IOException e) {
      return false; // This system has no transparent huge pages.
    }
  }
}
