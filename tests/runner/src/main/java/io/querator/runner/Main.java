package io.querator.runner;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/// The command line of `bin/test`, which runs in the project's directory.
public final class Main {
  private static final String USAGE =
      """
      bin/test                 the core tests, which need only a JDK and Maven
      bin/test AREA|CLASS...   the tests of those areas or classes, including the long ones
      bin/test ci              Java's linters, and the tests that CI runs after the core
      bin/test all             every test with a fixed result; it needs root and Docker
      bin/test soak MINUTES    searches for bugs with new seeds, for that long
      bin/test figures         the benchmarks behind the published figures; it needs an idle machine

      Areas: %s

      If a run of areas, classes or all tests was interrupted or has failed, the same command runs
      only what has not passed yet, unless the sources have changed.

        --resume       resume the last run although the sources have changed
        --list         print the selected classes, and run nothing
        -DNAME=VALUE   set a property for Maven and the tests, such as -Dseed=42
      """;

  private static final Path ROOT = Path.of("").toAbsolutePath();

  private Main() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try {
      System.exit(run(List.of(arguments)) ? 0 : 1);
    } catch (IllegalArgumentException e) {
      System.err.println("bin/test: " + e.getMessage());
      System.exit(2);
    }
  }

  private static boolean run(List<String> arguments) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>();
    List<String> properties = new ArrayList<>();
    for (String argument : arguments) {
      if (argument.startsWith("-D")) {
        properties.add(argument);
      } else if (!argument.startsWith("-")) {
        words.add(argument);
      } else if (!argument.matches("-h|--(help|resume|list|programs)")) {
        throw new IllegalArgumentException(
            "'" + argument + "' is not an option; see bin/test --help");
      }
    }
    boolean help = arguments.contains("--help") || arguments.contains("-h");
    if (!help && words.contains("soak")) {
      return soak(arguments);
    }
    Plan plan = Plan.of(ROOT, help ? List.of() : words);
    boolean list = arguments.contains("--list");
    if (arguments.contains("--programs")) {
      // bin/test first asks with this option which programs it must install.
      System.out.println(help || list ? "" : String.join(", ", plan.programs()));
    } else if (help) {
      System.out.printf(USAGE, String.join(" ", Area.all(ROOT).keySet()));
    } else if (list) {
      if (!plan.isThorough()) {
        throw new IllegalArgumentException("--list needs areas or 'all'");
      }
      plan.classes().forEach(System.out::println);
    } else {
      return execute(plan, properties, arguments.contains("--resume"));
    }
    return true;
  }

  private static boolean soak(List<String> arguments) throws IOException, InterruptedException {
    if (!String.join(" ", arguments).matches("(--programs )?soak [1-9]\\d{0,5}")) {
      throw new IllegalArgumentException("soak takes only the minutes, as in: bin/test soak 60");
    }
    if (arguments.contains("--programs")) {
      System.out.println(String.join(", ", Plan.programs(Area.all(ROOT).values().stream())));
      return true;
    }
    return new Soak(ROOT, launcher(), System.out, InstantSource.system(), new Random())
        .execute(Duration.ofMinutes(Long.parseLong(arguments.getLast())));
  }

  private static boolean execute(Plan plan, List<String> properties, boolean despiteChanges)
      throws IOException, InterruptedException {
    Run.Launcher launcher = launcher();
    Run run = new Run(ROOT, plan, launcher, System.out);
    run.prepare(sourceFingerprint(launcher) + properties, despiteChanges);
    boolean passed = run.execute(properties);
    if (plan.isCore()) {
      System.out.println(
          "These are the core tests. For the rest, run bin/test AREA or bin/test all; see bin/test"
              + " --help.");
    }
    return passed;
  }

  /// Returns a hash of the commit and of all changes to it. Outside a git clone, changes cannot be
  /// detected, so every call returns another value. `GIT` can name a git that is not on the PATH.
  private static String sourceFingerprint(Run.Launcher launcher)
      throws IOException, InterruptedException {
    String script =
        """
        git=${GIT:-git}
        "$git" rev-parse HEAD && "$git" diff --binary HEAD &&
          "$git" ls-files --others --exclude-standard | "$git" hash-object --stdin-paths
        """;
    Process git = launcher.start(List.of("sh", "-c", script));
    byte[] state = git.getInputStream().readAllBytes();
    return (git.waitFor() == 0 ? UUID.nameUUIDFromBytes(state) : UUID.randomUUID()).toString();
  }

  /// Returns a launcher whose processes and temporary files do not outlive this JVM.
  private static Run.Launcher launcher() throws IOException {
    String given = System.getenv().getOrDefault("TMPDIR", "");
    Path parent = Path.of(given.isEmpty() ? System.getProperty("java.io.tmpdir") : given);
    TemporaryDirectory temporary = TemporaryDirectory.in(parent.toAbsolutePath(), new Random());
    Thread hook = new Thread(() -> cleanUp(temporary));
    Runtime.getRuntime().addShutdownHook(hook);
    return command -> {
      if (hook.getState() != Thread.State.NEW) {
        // The run was interrupted, so the next stage must not start. This call never returns.
        System.exit(1);
      }
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      temporary.exportTo(builder.environment());
      Process process = builder.start();
      process.getOutputStream().close();
      return process;
    };
  }

  private static void cleanUp(TemporaryDirectory temporary) {
    try {
      // A signal that reaches only this process must not leave Maven and the servers running.
      temporary.delete(ProcessHandle.current().descendants().toList());
    } catch (IOException | InterruptedException e) {
      System.err.println("bin/test: cannot delete " + temporary.path() + ": " + e);
    }
  }
}
