package io.querator.storage.postgres;

import io.querator.storage.PlainTurns;
import org.junit.jupiter.api.Test;

class PlainStatementsTest {
  @Test
  void areThoseThatWereRecorded() {
    PlainTurns.compare("postgres", batch -> new TurnStatement(new Tables("querator"), batch).sql());
  }
}
