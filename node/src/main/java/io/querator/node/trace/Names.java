package io.querator.node.trace;

import static io.opentelemetry.api.common.AttributeKey.doubleKey;
import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;

import io.opentelemetry.api.common.AttributeKey;

/// The attributes of spans, in one place: OpenTelemetry's conventions for messaging may yet change.
final class Names {
  static final String QUERATOR = "querator";

  static final AttributeKey<String> SERVICE = stringKey("service.name");
  static final AttributeKey<String> SERVICE_VERSION = stringKey("service.version");
  static final AttributeKey<String> SERVICE_INSTANCE = stringKey("service.instance.id");

  static final AttributeKey<String> SYSTEM = stringKey("messaging.system");
  static final AttributeKey<String> OPERATION = stringKey("messaging.operation.name");
  static final AttributeKey<String> QUEUE = stringKey("messaging.destination.name");
  static final AttributeKey<String> PARTITION = stringKey("messaging.destination.partition.id");
  static final AttributeKey<String> ITEM = stringKey("messaging.message.id");
  static final AttributeKey<Long> ITEMS = longKey("messaging.batch.message_count");
  static final AttributeKey<String> ERROR = stringKey("error.type");

  static final AttributeKey<String> FORWARDED_TO = stringKey("querator.forwarded_to");
  static final AttributeKey<String> PUSH_HOST = stringKey("querator.push.host");
  static final AttributeKey<Long> EPOCH = longKey("querator.epoch");
  static final AttributeKey<Double> MAILBOX_SECONDS = doubleKey("querator.mailbox.seconds");
  static final AttributeKey<Long> COMMIT_CALLS = longKey("querator.commit.calls");
  static final AttributeKey<Long> COMMIT_ROWS = longKey("querator.commit.rows");
  static final AttributeKey<Long> ATTEMPTS = longKey("querator.attempts");
  static final AttributeKey<Long> RELEASES = longKey("querator.releases");

  private Names() {}
}
