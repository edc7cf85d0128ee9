package io.querator.simulation.rewrite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rewritten classes with which the JVM of a seed starts. They exist only in the build folder.
///
/// @param jdk the classes that replace or extend those of `java.base`
/// @param classPath folders of rewritten classes, followed by the original jars
public record Image(Path jdk, List<Path> classPath) {
  private static final String THREAD_SOURCE = Rules.THREAD + ".java";

  /// Rewrites the JDK, `jar` and its libraries, unless that has been done for this build.
  ///
  /// @throws IOException also if the rules do not fit this JDK or these libraries
  public static Image of(Path jar) throws IOException {
    List<Path> jars = withLibraries(jar);
    Path images = jar.resolveSibling("images");
    Path folder = images.resolve(fingerprint(jars));
    Image image = new Image(folder.resolve("jdk"), prepend(folder.resolve("classes"), jars));
    Path complete = folder.resolve("complete");
    if (!Files.exists(complete)) {
      Folders.delete(images);
      image.build(jars, folder);
      Files.createFile(complete);
    }
    return image;
  }

  private static List<Path> withLibraries(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile())) {
      String libraries = file.getManifest().getMainAttributes().getValue("Class-Path");
      return prepend(jar, Stream.of(libraries.split(" ")).map(jar::resolveSibling).toList());
    }
  }

  private static List<Path> prepend(Path first, List<Path> others) {
    return Stream.concat(Stream.of(first), others.stream()).toList();
  }

  private static String fingerprint(List<Path> jars) throws IOException {
    StringBuilder text = new StringBuilder(System.getProperty("java.home") + Runtime.version());
    for (Path jar : jars) {
      text.append(List.of(jar, Files.size(jar), Files.getLastModifiedTime(jar)));
    }
    return UUID.nameUUIDFromBytes(text.toString().getBytes(UTF_8)).toString();
  }

  private void build(List<Path> jars, Path folder) throws IOException {
    Set<String> matched = new HashSet<>();
    Path classes = classPath.getFirst();
    rewrite(Path.of(URI.create("jrt:/java.base")), Rules.JDK.asMatchPredicate(), jdk, matched);
    for (Path jar : jars) {
      try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("releaseVersion", "runtime"))) {
        rewrite(zip.getPath("/"), name -> !name.contains("-"), classes, matched);
      }
    }
    List<String> unmatched = Rules.names().stream().filter(r -> !matched.contains(r)).toList();
    if (!unmatched.isEmpty()) {
      throw new IOException(
          "these rewriting rules match nothing in JDK %s or in the libraries: %s"
              .formatted(Runtime.version(), unmatched));
    }
    Path sources = folder.resolve("sources");
    try (InputStream source = Image.class.getResourceAsStream("/jdk/" + THREAD_SOURCE)) {
      write(sources.resolve(THREAD_SOURCE), requireNonNull(source).readAllBytes());
    }
    String patch = "java.base=" + sources + File.pathSeparator + jdk;
    compile(List.of("--patch-module", patch), List.of(sources.resolve(THREAD_SOURCE)), jdk);
  }

  private void rewrite(Path root, Predicate<String> wanted, Path out, Set<String> matched)
      throws IOException {
    for (Path file : Folders.files(root, ".class")) {
      String relative = root.relativize(file).toString();
      if (wanted.test(relative.replace(".class", ""))) {
        byte[] original = Files.readAllBytes(file);
        Optional<byte[]> changed = Rewriter.rewrite(original, matched);
        if (relative.startsWith(Rules.KERNEL)) {
          write(jdk.resolve(relative), changed.orElse(original));
        } else if (changed.isPresent()) {
          write(out.resolve(relative), changed.get());
        }
      }
    }
  }

  /// Returns an image of the product with a patch applied. The sources themselves stay unchanged.
  ///
  /// @param root the folder to which the paths in the patch refer
  /// @param folder gets the patched sources and their classes
  public Image with(Path patch, Path root, Path folder) throws IOException, InterruptedException {
    Folders.delete(folder);
    for (String line : Files.readAllLines(patch)) {
      if (line.startsWith("+++ ")) {
        String file = line.substring(line.indexOf('/') + 1).split("\t", 2)[0];
        if (!folder.resolve(file).normalize().startsWith(folder)) {
          throw new IOException(patch + " changes a file outside of the project: " + file);
        }
        write(folder.resolve(file), Files.readAllBytes(root.resolve(file)));
      }
    }
    Process process =
        new ProcessBuilder("patch", "--silent", "--force", "-p1", "-d", folder.toString())
            .redirectInput(patch.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(patch + " cannot be applied: " + output);
    }
    Path classes = folder.resolve("classes");
    String jars = joined(classPath.subList(1, classPath.size()));
    compile(List.of("-parameters", "-cp", jars), Folders.files(folder, ".java"), classes);
    rewrite(classes, _ -> true, classes, new HashSet<>());
    return new Image(jdk, prepend(classes, classPath));
  }

  /// Returns the options with which a JVM uses this image.
  public List<String> jvmOptions() {
    return List.of(
        "--patch-module=java.base=" + jdk,
        "--add-exports=java.base/io.querator.simulation.kernel=ALL-UNNAMED",
        "-cp",
        joined(classPath));
  }

  private static String joined(List<Path> paths) {
    return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  private static void compile(List<String> options, List<Path> sources, Path out)
      throws IOException {
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("-proc:none", "-nowarn", "-d", out.toString()));
    sources.forEach(source -> arguments.add(source.toString()));
    StringWriter text = new StringWriter();
    PrintWriter output = new PrintWriter(text);
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    if (javac.run(output, output, arguments.toArray(String[]::new)) != 0) {
      throw new IOException("javac of JDK " + Runtime.version() + " has failed:\n" + text);
    }
  }

  private static void write(Path file, byte[] bytes) throws IOException {
    Files.createDirectories(requireNonNull(file.getParent()));
    Files.write(file, bytes);
  }
}
