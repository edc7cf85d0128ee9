import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/// Prints the slowest test classes, and then every failed test, from Maven's XML reports.
///
/// Run it in the project's directory as `java bin/TestReport.java SINCE SLOWEST [SKIPS]`. It reads
/// the reports that were written since the Unix time SINCE, and lists SLOWEST classes. With SKIPS,
/// a skipped test counts as failed unless that file lists it. The exit status is 1 if a test
/// failed.
final class TestReport {
  /// A CI system keeps only the end of the output, so all failures share this many lines.
  private static final int FAILURE_LINES = 50;

  private static final int LINE_LENGTH_MAX = 400;

  private record TestClass(String name, String module, double seconds) {}

  /// @param lines the message, and the place in the test
  private record Failure(String test, List<String> lines) {}

  private final List<TestClass> classes = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();
  private final Predicate<String> maySkip;
  private int tests;
  private int skipped;

  private TestReport(Predicate<String> maySkip) {
    this.maySkip = maySkip;
  }

  public static void main(String[] arguments) throws IOException, ParserConfigurationException {
    Instant since = Instant.ofEpochSecond(Long.parseLong(arguments[0]));
    TestReport report =
        new TestReport(arguments.length > 2 ? listed(Path.of(arguments[2]))::contains : _ -> true);
    try (Stream<Path> files =
        Files.find(
            Path.of(""),
            5,
            (path, attributes) ->
                path.toString().matches(".*/target/(surefire|failsafe)-reports/TEST-[^/]*\\.xml")
                    && !attributes.lastModifiedTime().toInstant().isBefore(since))) {
      for (Path file : files.sorted().toList()) {
        report.read(file);
      }
    }
    report.printSlowest(Integer.parseInt(arguments[1]));
    report.printFailures();
    System.exit(report.failures.isEmpty() ? 0 : 1);
  }

  /// Returns the names on the lines that also give a reason.
  private static List<String> listed(Path skips) throws IOException {
    return Files.readAllLines(skips).stream()
        .filter(line -> line.matches("\\w+(#\\w+)?: \\S.*"))
        .map(line -> line.substring(0, line.indexOf(':')))
        .toList();
  }

  private void read(Path file) throws IOException, ParserConfigurationException {
    Element suite;
    try {
      suite =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(file.toFile())
              .getDocumentElement();
    } catch (SAXException e) {
      failures.add(new Failure(file.toString(), List.of("unreadable report: " + e.getMessage())));
      return;
    }
    String name = simpleName(suite.getAttribute("name"));
    String module = file.getParent().getParent().getParent().toString();
    classes.add(
        new TestClass(name, module, Double.parseDouble(suite.getAttribute("time").replace(",", ""))));
    for (Element test : children(suite, "testcase")) {
      tests++;
      // The name is empty if the class failed outside its tests, such as in @BeforeAll.
      String method = test.getAttribute("name");
      String title = module + " " + name + (method.isEmpty() ? "" : "#" + method);
      Stream.concat(children(test, "failure").stream(), children(test, "error").stream())
          .forEach(failure -> failures.add(new Failure(title, describe(failure))));
      for (Element skip : children(test, "skipped")) {
        skipped++;
        if (!maySkip.test(bare(name)) && !maySkip.test(bare(name) + "#" + bare(method))) {
          String reason = (skip.getAttribute("message") + "\n" + skip.getTextContent()).strip();
          failures.add(
              new Failure(title, List.of("must not be skipped: " + reason.split("\n", 2)[0])));
        }
      }
    }
  }

  /// Removes parameters and the report's suffix from the name of a class or method.
  private static String bare(String name) {
    return name.split("\\W", 2)[0];
  }

  private static List<String> describe(Element failure) {
    String message = simpleName(failure.getAttribute("type")) + ": " + failure.getAttribute("message");
    List<String> trace = failure.getTextContent().lines().map(String::strip).toList();
    List<String> lines = new ArrayList<>(message.lines().filter(line -> !line.isBlank()).toList());
    trace.stream().filter(line -> line.startsWith("Caused by: ")).forEach(lines::add);
    // The place comes second, so that a long message does not push it out.
    trace.stream()
        .filter(line -> line.matches("at io\\.querator\\..*(Test|IT|Contract|Suite)\\.java:\\d+\\)"))
        .findFirst()
        .ifPresent(line -> lines.add(1, line));
    return lines;
  }

  private void printSlowest(int count) {
    System.out.println("Slowest test classes:");
    classes.stream()
        .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
        .limit(count)
        .forEach(one ->
            System.out.printf(Locale.ROOT, "%6.0f s  %s %s%n", one.seconds(), one.module(), one.name()));
  }

  private void printFailures() {
    System.out.printf("Tests: %d, skipped: %d, failed: %d%n", tests, skipped, failures.size());
    int linesEach = Math.max(1, FAILURE_LINES / Math.max(1, failures.size()));
    for (Failure failure : failures) {
      if (linesEach < 4) {
        printShortened("FAILED " + failure.test() + ": " + String.join(" ", failure.lines()));
      } else {
        printShortened("FAILED " + failure.test());
        failure.lines().stream().limit(linesEach - 1).forEach(line -> printShortened("    " + line));
      }
    }
  }

  private static void printShortened(String line) {
    System.out.println(
        line.length() > LINE_LENGTH_MAX ? line.substring(0, LINE_LENGTH_MAX) + "..." : line);
  }

  private static List<Element> children(Element parent, String tag) {
    NodeList nodes = parent.getElementsByTagName(tag);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }

  private static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }
}
