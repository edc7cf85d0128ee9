package io.querator.node.config;

/// What the pages for people show.
///
/// @param hidePayloads until somebody asks for one: against looks over the shoulder, not against
///   callers
public record DashboardSettings(boolean hidePayloads) {
  static final DashboardSettings DEFAULT = new DashboardSettings(false);
}
