package io.querator.packaging;

/// The guides to jobs and workflows.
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
