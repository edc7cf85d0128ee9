package io.querator.connectors.sqs;

import org.jspecify.annotations.Nullable;

/// How the adapter names queues in its responses.
///
/// @param url replaces the scheme and host of queue URLs, or null to take them from each request
/// @param account the twelve digits in queue URLs and ARNs
/// @param node the name of this node, which is part of the client id of leases
public record SqsSettings(@Nullable String url, String account, String node) {}
