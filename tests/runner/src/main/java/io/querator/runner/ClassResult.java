package io.querator.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/// The outcome of one test class, from Maven's XML report.
///
/// @param inconclusive the lines in which chaos runs have reported lateness on a starved machine
record ClassResult(
    String name,
    double seconds,
    int passed,
    int skipped,
    List<Failure> failures,
    List<String> inconclusive) {
  /// Returns the lines of an output that report an inconclusive chaos run.
  static List<String> inconclusive(List<String> output) {
    return output.stream().filter(line -> line.contains("INCONCLUSIVE: ")).distinct().toList();
  }

  /// Returns the results below a directory, by the full name of the class.
  ///
  /// @param maySkip whether a `Class` or `Class#method` may be skipped; otherwise that is a failure
  static Map<String, ClassResult> readAll(Path reports, Predicate<String> maySkip)
      throws IOException {
    Map<String, ClassResult> results = new TreeMap<>();
    try (Stream<Path> files = Files.walk(reports)) {
      for (Path file : files.toList()) {
        String fileName = file.getFileName().toString();
        if (fileName.matches("TEST-.*\\.xml")) {
          String name = fileName.replaceAll("^TEST-|\\.xml$", "");
          results.put(name, read(name, file, maySkip));
        }
      }
    }
    return results;
  }

  boolean hasPassed() {
    return failures.isEmpty();
  }

  private static ClassResult read(String name, Path file, Predicate<String> maySkip)
      throws IOException {
    Element suite;
    try {
      suite =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(file.toFile())
              .getDocumentElement();
    } catch (SAXException | ParserConfigurationException e) {
      return new ClassResult(
          name,
          0,
          0,
          0,
          List.of(Failure.of(name, "unreadable report: " + e.getMessage())),
          List.of());
    }
    int passed = 0;
    int skipped = 0;
    List<Failure> failures = new ArrayList<>();
    String bareName = bare(simpleName(name));
    for (Element test : children(suite, "testcase")) {
      // The name is empty if the class failed outside its tests, such as in @BeforeAll.
      String method = test.getAttribute("name");
      String title = name + (method.isEmpty() ? "" : "#" + method);
      List<Element> errors = children(test, "failure", "error");
      List<Element> skips = children(test, "skipped");
      if (!errors.isEmpty()) {
        failures.add(new Failure(title, reason(errors.getFirst()), logs(test, errors.getFirst())));
      } else if (skips.isEmpty()) {
        passed++;
      } else if (maySkip.test(bareName) || maySkip.test(bareName + "#" + bare(method))) {
        skipped++;
      } else {
        Element skip = skips.getFirst();
        String reason = (skip.getAttribute("message") + "\n" + skip.getTextContent()).strip();
        failures.add(Failure.of(title, "must not be skipped: " + reason.split("\n", 2)[0]));
      }
    }
    double seconds = Double.parseDouble(suite.getAttribute("time").replace(",", ""));
    List<String> output =
        children(suite, "system-out").stream()
            .flatMap(one -> one.getTextContent().lines())
            .toList();
    return new ClassResult(name, seconds, passed, skipped, failures, inconclusive(output));
  }

  private static List<String> reason(Element error) {
    String message = simpleName(error.getAttribute("type")) + ": " + error.getAttribute("message");
    List<String> trace = error.getTextContent().lines().map(String::strip).toList();
    List<String> lines = new ArrayList<>(message.lines().filter(line -> !line.isBlank()).toList());
    trace.stream().filter(line -> line.startsWith("Caused by: ")).forEach(lines::add);
    // The place and its caller come second, so that a long message does not push them out.
    lines.addAll(
        1,
        trace.stream()
            .filter(line ->
                line.matches("at io\\.querator\\..*(Test|IT|Contract|Suite)\\.java:\\d+\\)"))
            .limit(2)
            .toList());
    return lines;
  }

  /// Nodes in the test's JVM log to the test's output. The fixtures attach the logs of other
  /// servers to the error, as suppressed exceptions of the class `ServerLog`.
  private static List<String> logs(Element test, Element error) {
    List<String> lines = new ArrayList<>();
    for (Element output : children(test, "system-out", "system-err")) {
      lines.addAll(Failure.tail(output.getTextContent().lines().toList()));
    }
    error
        .getTextContent()
        .lines()
        .dropWhile(line -> !line.matches("\\s*Suppressed: \\S*ServerLog.*"))
        .filter(line -> !line.startsWith("\tat "))
        .forEach(lines::add);
    return lines;
  }

  /// Removes parameters and nested classes from the name of a method or class.
  private static String bare(String name) {
    return name.split("\\W", 2)[0];
  }

  private static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }

  private static List<Element> children(Element parent, String... tags) {
    List<Element> children = new ArrayList<>();
    for (String tag : tags) {
      NodeList nodes = parent.getElementsByTagName(tag);
      IntStream.range(0, nodes.getLength()).forEach(i -> children.add((Element) nodes.item(i)));
    }
    return children;
  }
}
