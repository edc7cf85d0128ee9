package io.querator.packaging;

import org.junit.jupiter.api.Tag;

/// The guides to jobs and workflows.
@Tag("long")
final class ManualWorkflowsIT extends ManualPages {
  /// Its scripts call `querator` from within a job, which must also work with API keys.
  private static final String SHELL_PAGE = "docs/guides/shell.md";

  @Override
  void prepare(Walkthrough reader, String page) {
    if (page.equals(SHELL_PAGE)) {
      reader.requireAKey();
    }
    reader.startNode();
  }
}
