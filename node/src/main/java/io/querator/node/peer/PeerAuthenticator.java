package io.querator.node.peer;

import static java.util.Objects.requireNonNull;

import io.querator.api.Caller;
import io.querator.api.Forwarded;
import io.querator.api.ReplyException;
import io.querator.client.ReplyCode;
import io.querator.cluster.NodeId;
import io.querator.node.http.Authenticator;
import io.querator.node.http.FrameSigner;
import io.querator.node.http.RequestHeaders;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Accepts only requests that another node has signed with the cluster secret.
public final class PeerAuthenticator implements Authenticator {
  /// The key of the error detail that reports this node's time, in epoch milliseconds.
  static final String CLOCK = "clock";

  /// The largest accepted difference between a request's timestamp and this node's clock.
  private static final Duration WINDOW = Duration.ofSeconds(30);

  private final NodeId own;
  private final List<byte[]> secrets;
  private final InstantSource clock;

  /// @param secrets the cluster secret, followed by a second one during a rotation
  public PeerAuthenticator(NodeId own, List<byte[]> secrets, InstantSource clock) {
    this.own = requireNonNull(own, "own");
    this.secrets = secrets.stream().map(byte[]::clone).toList();
    this.clock = requireNonNull(clock, "clock");
  }

  /// A valid signature, and the secret with which the sender also signs everything else.
  private record Verified(Signature signature, byte[] secret) {}

  private Verified verify(RequestHeaders headers) {
    for (byte[] secret : secrets) {
      Signature signature = Signature.verified(headers, own.value(), secret);
      if (signature != null) {
        return new Verified(signature, secret);
      }
    }
    throw new ReplyException(ReplyCode.UNAUTHORIZED, "only other nodes are served here");
  }

  @Override
  public Caller authenticate(RequestHeaders headers) {
    Verified verified = verify(headers);
    Signature signature = verified.signature();
    long now = clock.millis();
    if (Math.abs(now - signature.atMillis()) > WINDOW.toMillis()) {
      throw new ReplyException(
          ReplyCode.UNAUTHORIZED,
          "the request was signed at another time",
          Map.of(CLOCK, Long.toString(now)));
    }
    return new Caller(
        headers
            .value(CallerHeader.NAME)
            .map(given -> caller(given, headers, verified.secret()))
            .orElse(signature.from()),
        new Forwarded(
            signature.partition(),
            Duration.ofMillis(Math.clamp(signature.timeoutMillis(), 0, Integer.MAX_VALUE)),
            signature.digest()));
  }

  @Override
  public Optional<FrameSigner> frameSigner(RequestHeaders upgrade, String nonce) {
    return upgrade
        .value(Signature.HEADER)
        .map(signed -> Signature.ofFrames(signed, nonce, verify(upgrade).secret()));
  }

  private static String caller(String given, RequestHeaders headers, byte[] secret) {
    return CallerHeader.verified(given, headers.value(Signature.HEADER).orElseThrow(), secret)
        .orElseThrow(() ->
            new ReplyException(
                ReplyCode.UNAUTHORIZED, CallerHeader.NAME + " is not signed for this request"));
  }
}
