package io.querator.connectors.sqs.signature;

import static java.util.Objects.requireNonNull;

import io.querator.api.Caller;
import io.querator.api.ReplyException;
import io.querator.api.RequestBody;
import io.querator.client.AwsAccessKeyId;
import io.querator.client.RefusalCode;
import io.querator.client.ReplyCode;
import io.querator.connectors.sqs.SqsAuthenticator;
import io.querator.connectors.sqs.SqsException;
import io.querator.connectors.sqs.SqsRequest;
import java.time.InstantSource;

/// Finds the caller of an SQS request from its signature.
///
/// The cheap checks come first: the form of the `Authorization` header, its scope and time, and the
/// access key id. Only then is the body read and the signature compared.
///
/// A node that needs no keys makes the same checks, but treats a request that fails them as
/// anonymous. It records the reason, so that operators can find such clients before they turn keys
/// on.
public final class SignatureAuthenticator implements SqsAuthenticator {
  private final SigningKeys keys;
  private final InstantSource clock;

  /// @param clock the wall clock, because a monotonic one falls behind while a machine is suspended
  public SignatureAuthenticator(SigningKeys keys, InstantSource clock) {
    this.keys = keys;
    this.clock = clock;
  }

  @Override
  public Claim claim(SqsRequest request) {
    if (request.header("Authorization") == null) {
      return claimOf(keys.anonymous());
    }
    try {
      SignedRequest signed = SignedRequest.of(request, clock.instant());
      String secret = keys.secretOf(accessKeyId(signed));
      return body -> verify(request, signed, secret, body);
    } catch (SqsException e) {
      return claimOf(reject(request, RefusalCode.MALFORMED_KEY, e));
    } catch (ReplyException e) {
      return claimOf(reject(e));
    }
  }

  private static Claim claimOf(Caller caller) {
    return _ -> caller;
  }

  private static AwsAccessKeyId accessKeyId(SignedRequest signed) {
    return AwsAccessKeyId.parse(signed.accessKeyId())
        .orElseThrow(() ->
            new ReplyException(
                ReplyCode.UNAUTHORIZED,
                RefusalCode.MALFORMED_KEY,
                "access key id is invalid; 'querator keys aws' prints the id of an API key"));
  }

  private Caller verify(SqsRequest request, SignedRequest signed, String secret, RequestBody body) {
    try {
      signed.verify(secret, body);
      return keys.callerWith(secret);
    } catch (SqsException e) {
      return reject(request, RefusalCode.UNKNOWN_KEY, e);
    } catch (ReplyException e) {
      return reject(e);
    }
  }

  /// Throws the failure if keys are needed, and otherwise returns the anonymous caller.
  ///
  /// @param why the reason for the audit log and the metrics
  private Caller reject(SqsRequest request, RefusalCode why, SqsException failure) {
    Caller anonymous = keys.anonymous();
    if (!anonymous.enforced()) {
      return anonymous.refusedWithKeys(why);
    }
    String text = requireNonNull(failure.getMessage());
    request.refused(Caller.ANYONE, null, new ReplyException(ReplyCode.UNAUTHORIZED, why, text));
    throw failure;
  }

  /// Does the same for a native error, which the adapter reports to the audit log.
  private Caller reject(ReplyException failure) {
    Caller anonymous = keys.anonymous();
    if (anonymous.enforced()) {
      throw failure;
    }
    return anonymous.refusedWithKeys(failure.why().orElseThrow());
  }
}
