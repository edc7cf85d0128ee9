package io.querator.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Runs the searches of `tests/soak.txt` in random order and with new seeds, for a given time.
final class Soak {
  static final String FILE = "tests/soak.txt";

  private static final int SEED_MAX = 1_000_000_000;

  /// The exit status of a chaos run in which something was late on a starved machine.
  private static final int INCONCLUSIVE = 4;

  /// A line of the file.
  ///
  /// @param length about how long the command takes on two cores
  record Search(Duration length, String command) {
    static List<Search> all(Path root) throws IOException {
      List<Search> searches = new ArrayList<>();
      for (String line : Files.readAllLines(root.resolve(FILE))) {
        if (line.matches(" *[1-9]\\d{0,2} +\\S.*")) {
          String[] parts = line.strip().split(" +", 2);
          searches.add(new Search(Duration.ofMinutes(Long.parseLong(parts[0])), parts[1]));
        } else if (!line.isBlank() && !line.startsWith("#")) {
          throw new IllegalArgumentException(
              "'%s' in %s must be a number of minutes and a command".formatted(line, FILE));
        }
      }
      return searches;
    }
  }

  private final Path root;
  private final Run.Launcher launcher;
  private final PrintStream out;
  private final InstantSource clock;
  private final RandomGenerator random;

  /// The searches that have not run in the current round.
  private final List<Search> open = new ArrayList<>();

  Soak(
      Path root,
      Run.Launcher launcher,
      PrintStream out,
      InstantSource clock,
      RandomGenerator random) {
    this.root = root;
    this.launcher = launcher;
    this.out = out;
    this.clock = clock;
    this.random = random;
  }

  /// Starts searches until none fits into the remaining time, and returns whether none has failed.
  /// An inconclusive search counts as skipped.
  boolean execute(Duration time) throws IOException, InterruptedException {
    Instant start = clock.instant();
    Path folder = root.resolve("target/tests/soak", String.valueOf(start.getEpochSecond()));
    Progress progress = new Progress(out);
    Report report = new Report();
    int count = 0;
    for (Optional<Search> search = next(time);
        search.isPresent();
        search = next(Duration.between(clock.instant(), start.plus(time)))) {
      String command = withChoices(search.get().command());
      progress.print(command);
      Path log = Files.createDirectories(folder).resolve(++count + ".log");
      ClassResult result = run(command, log);
      if (!result.hasPassed()) {
        progress.print("  This search has failed; see " + root.relativize(log) + ".");
      }
      report.add(result);
    }
    if (count == 0) {
      throw new IllegalArgumentException(
          "no search in " + FILE + " fits into " + time.toMinutes() + " minutes; give more");
    }
    progress.print("Finished. The logs are in " + root.relativize(folder) + ".");
    report.print(out);
    return report.hasPassed();
  }

  private Optional<Search> next(Duration remaining) throws IOException {
    if (open.stream().noneMatch(search -> search.length().compareTo(remaining) <= 0)) {
      open.clear();
      open.addAll(Search.all(root));
      Collections.shuffle(open, random);
    }
    Optional<Search> next =
        open.stream().filter(search -> search.length().compareTo(remaining) <= 0).findFirst();
    next.ifPresent(open::remove);
    return next;
  }

  private String withChoices(String command) throws IOException {
    String seeded = command.replace("SEED", String.valueOf(random.nextInt(SEED_MAX)));
    if (!seeded.contains("DEFECT")) {
      return seeded;
    }
    try (Stream<Path> files = Files.list(root.resolve("chaos-tests/sabotage"))) {
      List<String> defects =
          files.map(file -> file.getFileName().toString().replace(".patch", "")).sorted().toList();
      return seeded.replace("DEFECT", defects.get(random.nextInt(defects.size())));
    }
  }

  private ClassResult run(String command, Path log) throws IOException, InterruptedException {
    Process process = launcher.start(List.of("sh", "-c", command));
    try (InputStream output = process.getInputStream()) {
      Files.copy(output, log, StandardCopyOption.REPLACE_EXISTING);
    }
    int status = process.waitFor();
    // A killed process can leave half a character, which this decoding tolerates.
    List<String> lines = new String(Files.readAllBytes(log), UTF_8).lines().toList();
    List<String> inconclusive = ClassResult.inconclusive(lines);
    if (status == 0 || (status == INCONCLUSIVE && !inconclusive.isEmpty())) {
      int skipped = inconclusive.isEmpty() ? 0 : 1;
      return new ClassResult(command, 0, 1 - skipped, skipped, List.of(), inconclusive);
    }
    Failure failure =
        new Failure(
            root.relativize(log) + ", with status " + status,
            List.of("Repeat it with: " + command),
            Failure.tail(lines));
    return new ClassResult(command, 0, 0, 0, List.of(failure), inconclusive);
  }
}
