package io.querator.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A class in the test sources of a module.
///
/// @param file the path below `src/test/java`
/// @param source its source, followed by the sources in its module that it or its nested classes
///   extend
record TestClass(String module, String file, String source) {
  private static final String SOURCES = "src/test/java";
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");
  private static final Pattern PARENT = Pattern.compile("class \\w+(?:<.*?>)?\\s+extends (\\w+)");
  private static final Pattern TAG = Pattern.compile("(?m)^ *@(?:Arch)?Tag\\(\"(.+?)\"\\)");

  /// Returns the classes that Maven runs as tests.
  static List<TestClass> runnable(Path root) throws IOException {
    return all(root).stream().filter(TestClass::isRunnable).toList();
  }

  /// Returns all classes, including abstract contracts and helpers.
  static List<TestClass> all(Path root) throws IOException {
    List<TestClass> all = new ArrayList<>();
    Matcher modules = MODULE.matcher(Files.readString(root.resolve("pom.xml")));
    while (modules.find()) {
      String module = modules.group(1);
      List<TestClass> classes = read(root, module);
      classes.forEach(one -> all.add(new TestClass(module, one.file, one.inherited(classes))));
    }
    return all;
  }

  private static List<TestClass> read(Path root, String module) throws IOException {
    Path sources = root.resolve(module, SOURCES);
    List<TestClass> classes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).sorted().toList()) {
        classes.add(
            new TestClass(module, sources.relativize(file).toString(), Files.readString(file)));
      }
    }
    return classes;
  }

  private String inherited(List<TestClass> classes) {
    List<String> parents = PARENT.matcher(source).results().map(found -> found.group(1)).toList();
    return classes.stream()
        .filter(other -> !other.file.equals(file) && parents.contains(other.simpleName()))
        .map(other -> other.inherited(classes))
        .reduce(source, String::concat);
  }

  String path() {
    return module + "/" + SOURCES + "/" + file;
  }

  String name() {
    return file.replace(".java", "").replace('/', '.');
  }

  String simpleName() {
    return file.substring(file.lastIndexOf('/') + 1).replace(".java", "");
  }

  boolean isIntegrationTest() {
    return file.endsWith("IT.java");
  }

  /// Whether the core runs all tests of this class that CI would run.
  boolean isCoveredByCore() {
    return isIntegrationTest() ? tags().contains("basic") : !tags().contains("slow");
  }

  boolean hasNestedClasses() {
    return source.contains("@Nested");
  }

  boolean isRunnable() {
    return (isIntegrationTest() || file.endsWith("Test.java"))
        && !source.contains("abstract class " + simpleName());
  }

  /// Returns the tags that the class or any of its tests has.
  List<String> tags() {
    return TAG.matcher(source).results().map(tag -> tag.group(1)).distinct().toList();
  }

  @Override
  public String toString() {
    return path();
  }
}
