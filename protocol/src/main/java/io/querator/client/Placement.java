package io.querator.client;

import static java.util.Objects.requireNonNull;

/// What a response says about where its partition is, so that a client can send later calls
/// straight to the owner. Both values are random ids of node processes, not names or addresses.
///
/// @param node the node that answered, or empty if the response does not say
/// @param owner the node that owns the partition, or empty if the response does not say
public record Placement(String node, String owner) {
  public static final String NODE_HEADER = "Querator-Node";
  public static final String OWNER_HEADER = "Querator-Owner";

  /// The request header with a key by which a load balancer picks the node. Nodes ignore it.
  public static final String ROUTE_HEADER = "Querator-Route";

  /// The response header that offers an idempotency key for the next produce request. It holds the
  /// key, the key's partition and, in a cluster, that partition's owner, separated by spaces.
  public static final String NEXT_KEY_HEADER = "Querator-Next-Key";

  public static final Placement UNKNOWN = new Placement("", "");

  public Placement {
    requireNonNull(node, "node");
    requireNonNull(owner, "owner");
  }
}
