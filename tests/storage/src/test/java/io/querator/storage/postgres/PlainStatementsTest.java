package io.querator.storage.postgres;

import io.querator.storage.PlainTurns;
import org.junit.jupiter.api.Test;

class PlainStatementsTest {
  private static final Tables TABLES = new Tables("querator");

  @Test
  void areThoseThatWereRecorded() {
    PlainTurns.compare(
        "postgres",
        batch -> new TurnStatement(TABLES, 17, batch, MoveMethod.fasterFor(batch)).sql());
  }

  @Test
  void areThoseThatWereRecordedForOlderServers() {
    PlainTurns.compare(
        "postgres-16",
        batch -> new TurnStatement(TABLES, 16, batch, MoveMethod.fasterFor(batch)).sql());
  }
}
