package io.querator.cli.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgressLinesTest {
  @Test
  void joinsChunksAndCutsLongLines() {
    List<String> reported = new ArrayList<>();
    ProgressLines lines = new ProgressLines(reported::add);

    for (String chunk :
        List.of("no progress: 0\nprog", "ress: 1/\0002\r\nprogress: ", "x".repeat(999), "\n")) {
      lines.accept(chunk.getBytes(UTF_8));
    }

    assertThat(reported).containsExactly("1/2", "x".repeat(85));
  }
}
