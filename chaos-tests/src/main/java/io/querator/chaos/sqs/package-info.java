/// Clients that use the cluster through the AWS SDK for SQS.
///
/// Read [io.querator.chaos.sqs.SqsWorkload] first. Each client has its own thread and its own SDK
/// client.
@NullMarked
package io.querator.chaos.sqs;

import org.jspecify.annotations.NullMarked;
