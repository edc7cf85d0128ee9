package io.querator.chaos.history;

import java.util.List;

/// A client has produced the first item of a workflow.
///
/// @param origin the id that the produce returned, or empty if the client never learned it
/// @param expected the [outcomes][WaitAnswer#outcome] that are correct
public record WorkflowStart(
    Span span, String queue, String payload, String origin, List<String> expected)
    implements Entry.Workflow {}
