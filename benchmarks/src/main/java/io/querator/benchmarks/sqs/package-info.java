/// `querator bench sqs`: the SQS protocol compared with native calls and with ElasticMQ.
///
/// Read [io.querator.benchmarks.sqs.SqsBench] first.
@NullMarked
package io.querator.benchmarks.sqs;

import org.jspecify.annotations.NullMarked;
