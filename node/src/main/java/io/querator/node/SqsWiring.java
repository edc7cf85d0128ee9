package io.querator.node;

import io.querator.api.Api;
import io.querator.api.Refusals;
import io.querator.api.wiring.Wiring;
import io.querator.connectors.sqs.SqsAdapter;
import io.querator.connectors.sqs.SqsAuthenticator;
import io.querator.connectors.sqs.SqsSettings;
import io.querator.node.config.NodeSettings;
import io.querator.service.wiring.NodeService;
import org.jspecify.annotations.Nullable;

/// Connects the SQS adapter to a node. The adapter exists before the node serves calls, so that SQS
/// clients get an error that they understand while the node starts.
final class SqsWiring {
  private final NodeSettings settings;
  private final ServingCheck servingCheck;
  private volatile SqsAdapter.@Nullable Backend backend;

  SqsWiring(NodeSettings settings, ServingCheck servingCheck) {
    this.settings = settings;
    this.servingCheck = servingCheck;
  }

  /// Returns null if the protocol is turned off.
  @Nullable SqsAdapter adapter(SqsAuthenticator authenticator, SqsAdapter.Observer metrics) {
    return settings.sqs().enabled() ? new SqsAdapter(authenticator, this::backend, metrics) : null;
  }

  /// Must be called before the node begins to serve.
  void serve(Api api, NodeService service) {
    String node = service.member().node().value();
    backend =
        new SqsAdapter.Backend(
            api,
            Wiring.queueDirectory(service),
            new SqsSettings(settings.sqs().url(), settings.sqs().account(), node));
  }

  private SqsAdapter.Backend backend() {
    servingCheck.check();
    SqsAdapter.Backend serving = backend;
    if (serving == null) {
      throw Refusals.starting();
    }
    return serving;
  }
}
