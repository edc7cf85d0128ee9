package io.querator.node.config;

/// Whether a node requires authentication.
public enum AccessMode {
  /// No API key is required, and every caller has all permissions.
  OPEN,
  /// No API key is required, and every caller with a private IP address has all permissions.
  PRIVATE,
  /// Callers may do what their API keys allow.
  KEYS
}
