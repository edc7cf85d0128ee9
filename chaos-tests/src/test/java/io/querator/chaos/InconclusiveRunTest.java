package io.querator.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.querator.chaos.history.Entry;
import io.querator.chaos.history.History;
import io.querator.chaos.history.MachineLoad;
import io.querator.chaos.history.Result;
import io.querator.chaos.history.Span;
import io.querator.cli.shell.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks histories in which a call was late while the machine was starved.
final class InconclusiveRunTest {
  private static final Span CALL = new Span(0, 4_000_000_000L);

  @TempDir private Path folder;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  void hasAnExitStatusOfItsOwn() throws Exception {
    assertThat(check()).isEqualTo(4);

    assertThat(out.toString(UTF_8))
        .contains("0 violations;", "\nINCONCLUSIVE: ", "starved for 4.0 of these 4.0 s");
    assertThat(folder.resolve("report.html"))
        .content()
        .contains("<h2>Inconclusive</h2>", "A_CALL_ENDS_IN_TIME")
        .doesNotContain("No rule is broken");
  }

  @Test
  void failsIfAnotherRuleIsViolated() throws Exception {
    assertThat(check(new Entry.Backlog("jobs"))).isEqualTo(1);
  }

  private int check(Entry... more) throws IOException, InterruptedException {
    Path file = folder.resolve("history.jsonl");
    try (History history = new History(file)) {
      history.add(new MachineLoad(CALL, 0, 5));
      history.add(new Entry.Overrun(CALL, 1, "jobs", "lease", 500, Result.OK, null));
      List.of(more).forEach(history::add);
    }
    return Main.run(
        List.of("check", file.toString()),
        new Shell(Map.of(), System.in, out, System.err, false, CompletableFuture::new, _ -> {}));
  }
}
