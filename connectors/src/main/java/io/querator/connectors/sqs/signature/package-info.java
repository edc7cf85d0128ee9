/// Authenticates SQS requests by their AWS Signature Version 4.
///
/// Read [io.querator.connectors.sqs.signature.SignatureAuthenticator] first. ADR 48 explains how a
/// node gets the secret, although it stores only the hashes of API keys. The classes keep no state.
@NullMarked
package io.querator.connectors.sqs.signature;

import org.jspecify.annotations.NullMarked;
