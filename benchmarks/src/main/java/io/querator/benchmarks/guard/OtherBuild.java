package io.querator.benchmarks.guard;

import io.querator.cli.bench.BenchException;
import io.querator.cli.process.CleanUp;
import io.querator.cli.text.UsageException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Another commit of this checkout, built by its own launcher in a temporary worktree, which does
/// not outlive this object or this JVM.
final class OtherBuild implements AutoCloseable {
  private static final String JAR = "node/target/querator.jar";

  private final Path checkout;
  private final Path directory;
  private final CleanUp cleanUp;

  private OtherBuild(Path checkout, Path parent) throws IOException {
    this.checkout = checkout;
    directory = Files.createTempDirectory(Files.createDirectories(parent), "querator-guard-");
    cleanUp = new CleanUp(directory);
  }

  /// The commit that a name stands for.
  ///
  /// @throws UsageException if there is none, or `checkout` is no checkout
  static String commit(Path checkout, String name) throws IOException, InterruptedException {
    Result found = run(git(checkout, "rev-parse", "--verify", "--quiet", name + "^{commit}"));
    if (found.status() != 0) {
      throw new UsageException("there is no commit '" + name + "' in " + checkout);
    }
    return found.output();
  }

  /// @param commit as [#commit] gives it
  /// @param parent where a temporary directory is made
  /// @throws BenchException if it cannot be built
  static OtherBuild of(Path checkout, String commit, Path parent, Consumer<String> progress)
      throws IOException, InterruptedException {
    OtherBuild build = new OtherBuild(checkout, parent);
    try {
      progress.accept("building " + commit + " in " + build.directory);
      build.make(commit);
      return build;
    } catch (IOException | InterruptedException | RuntimeException e) {
      build.close();
      throw e;
    }
  }

  private void make(String commit) throws IOException, InterruptedException {
    Path tree = directory.resolve("tree");
    // forgets those whose process was killed
    check(run(git(checkout, "worktree", "prune")), "git");
    check(run(git(checkout, "worktree", "add", "-q", "--detach", tree.toString(), commit)), "git");
    check(run(List.of(tree.resolve("querator").toString(), "--version")), "the build");
    if (!Files.exists(jar())) {
      throw new BenchException("the build of " + commit + " has made no " + JAR, null);
    }
  }

  /// The packaged node.
  Path jar() {
    return directory.resolve("tree").resolve(JAR);
  }

  private record Result(int status, String output) {}

  private static List<String> git(Path checkout, String... arguments) {
    return Stream.concat(Stream.of("git", "-C", checkout.toString()), Stream.of(arguments))
        .toList();
  }

  private static void check(Result result, String name) {
    if (result.status() != 0) {
      throw new BenchException(name + " ended with " + result.status(), null);
    }
  }

  /// What it says of errors goes to ours.
  private static Result run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
    try {
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.waitFor(), output.strip());
    } finally {
      process.destroy();
    }
  }

  @Override
  public void close() throws IOException {
    cleanUp.close();
  }
}
