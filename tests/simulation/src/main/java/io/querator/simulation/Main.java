package io.querator.simulation;

import static java.util.Objects.requireNonNullElse;

import io.querator.chaos.UsageException;
import io.querator.cli.shell.Arguments;
import io.querator.simulation.rewrite.Image;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// `querator simulate`.
public final class Main {
  private static final int SEED_FAILED = 1;
  private static final int USAGE = 2;
  private static final int NOT_PREPARED = 3;
  private static final long RANDOM_SEED_MAX = 1_000_000_000;

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException, URISyntaxException {
    Runnable killSeeds =
        () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(new Thread(killSeeds));
    System.exit(run(List.of(arguments)));
  }

  private static int run(List<String> arguments) throws InterruptedException, URISyntaxException {
    if (arguments.contains("--help") || arguments.contains("-h")) {
      System.out.print(Arguments.help(new Flags()));
      return 0;
    }
    try {
      Flags flags = Arguments.parse(new Flags(), arguments);
      flags.check();
      long seed =
          requireNonNullElse(flags.seed, ThreadLocalRandom.current().nextLong(RANDOM_SEED_MAX));
      return new Search(flags, seed, runner(flags), System.out).run() ? 0 : SEED_FAILED;
    } catch (UsageException | io.querator.cli.text.UsageException e) {
      System.err.println("querator: " + e.getMessage() + "; see ./querator simulate --help");
      return USAGE;
    } catch (IOException e) {
      System.err.println("querator: the simulation cannot be prepared: " + e);
      return NOT_PREPARED;
    }
  }

  private static SeedRunner runner(Flags flags)
      throws IOException, InterruptedException, URISyntaxException {
    Path jar = Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    // The jar is in tests/simulation/target.
    Path root = jar.resolve("../../../..").normalize();
    Path reports = root.resolve("target/simulation");
    Image image = Image.of(jar);
    if (flags.patch != null) {
      reports = reports.resolve(String.valueOf(flags.patch.getFileName()));
      image = image.with(flags.patch, root, reports.resolve("patched"));
    }
    return new SeedRunner(image, flags.run, reports);
  }
}
