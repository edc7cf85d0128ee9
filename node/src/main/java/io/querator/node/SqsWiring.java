package io.querator.node;

import io.querator.api.Api;
import io.querator.api.Caller;
import io.querator.api.Refusals;
import io.querator.api.queue.QueueDirectory;
import io.querator.connectors.sqs.SqsAdapter;
import io.querator.connectors.sqs.SqsAuthenticator;
import io.querator.connectors.sqs.SqsError;
import io.querator.connectors.sqs.SqsSettings;
import io.querator.node.config.NodeSettings;
import io.querator.node.http.Authenticator;
import io.querator.node.http.RequestHeaders;
import io.querator.service.NodeService;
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
  @Nullable SqsAdapter adapter(Authenticator keys, SqsAdapter.Observer metrics) {
    return settings.sqs().enabled()
        ? new SqsAdapter(withoutKeysOnly(keys), this::backend, metrics)
        : null;
  }

  private static SqsAuthenticator withoutKeysOnly(Authenticator keys) {
    return _ -> {
      Caller caller = keys.authenticate(RequestHeaders.NONE);
      if (caller.enforced()) {
        throw SqsError.ACCESS_DENIED.because("This node requires API keys.");
      }
      return _ -> caller;
    };
  }

  /// Must be called before the node begins to serve.
  void serve(Api api, NodeService service) {
    String node = service.member().node().value();
    backend =
        new SqsAdapter.Backend(
            api,
            new QueueDirectory(service),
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
