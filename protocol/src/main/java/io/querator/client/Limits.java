package io.querator.client;

import java.time.Duration;

/// The limits and defaults of the API. Unless stated otherwise, text lengths are in UTF-8 bytes and
/// maximums are inclusive.
public final class Limits {
  /// The default namespace of a queue.
  public static final String SYSTEM_NAMESPACE = "_system";

  public static final int QUEUE_NAME_BYTES_MAX = 512;
  public static final int DEAD_QUEUE_BYTES_MAX = 500;
  public static final int NAMESPACE_BYTES_MAX = 256;

  /// The `reference` of a queue. An item's reference is limited only by the request size.
  public static final int QUEUE_REFERENCE_BYTES_MAX = 2000;

  /// The text of `lease_timeout` and `expire_timeout`.
  public static final int QUEUE_TIMEOUT_TEXT_BYTES_MAX = 15;

  /// Shorter lease and expire timeouts are treated as unset.
  public static final Duration QUEUE_TIMEOUT_MIN = Duration.ofNanos(1000);

  /// The largest `max_attempts`; 0 stands for no limit.
  public static final int QUEUE_MAX_ATTEMPTS_MAX = 65_536;

  public static final int PARTITIONS_MIN = 1;

  /// The highest affinity of a storage.
  public static final int AFFINITY_MAX = 1_000;

  public static final int PRODUCE_ITEMS_MAX = 1000;
  public static final int LEASE_ITEMS_MAX = 1000;

  /// Applies to both complete and retry.
  public static final int COMPLETE_ITEMS_MAX = 1000;

  /// The total payload of one lease response. A single larger item is still delivered.
  public static final int LEASE_PAYLOAD_BYTES_MAX = 16 * 1024 * 1024;

  public static final int IDEMPOTENCY_KEY_BYTES_MAX = 256;

  /// The minimum time for which an idempotency key is remembered.
  public static final Duration IDEMPOTENCY_KEY_RETENTION = Duration.ofMinutes(15);

  /// Inclusive for lease and complete, but exclusive for produce.
  public static final Duration REQUEST_TIMEOUT_MAX = Duration.ofMinutes(15);

  public static final Duration REQUEST_TIMEOUT_MIN_EXCLUSIVE = Duration.ofMillis(10);

  public static final Duration PRODUCE_TIMEOUT_DEFAULT = Duration.ofMinutes(1);

  /// The default request timeout of retry.
  public static final Duration RETRY_TIMEOUT = Duration.ofMinutes(5);

  /// How long a lease waits for items by default. HTTP clients commonly give up after 30 seconds.
  public static final Duration LEASE_WAIT_DEFAULT = Duration.ofSeconds(20);

  /// How deep the value of `json` may nest. A response adds three levels, and Ruby's parser refuses
  /// more than 100.
  public static final int JSON_DEPTH_MAX = 96;

  /// The default request timeout of complete, extend, release and next.
  public static final Duration WORKER_TIMEOUT_DEFAULT = Duration.ofMinutes(1);

  /// The shortest and the longest lease that extend gives.
  public static final Duration EXTEND_MIN = Duration.ofSeconds(1);

  public static final Duration EXTEND_MAX = Duration.ofHours(24);

  /// The longest delay of an item.
  public static final Duration DELAY_MAX = Duration.ofDays(365);

  /// A shorter hold is lengthened to this.
  public static final Duration HOLD_MIN = Duration.ofSeconds(1);

  /// The longest time for which a release can hold a partition's deliveries.
  public static final Duration HOLD_MAX = Duration.ofHours(1);

  public static final double RETRY_FACTOR_MAX = 1000;

  /// The names and values of an item's headers together.
  public static final int ITEM_HEADERS_BYTES_MAX = 4096;

  public static final int ITEM_ATTRIBUTES_MAX = 10;

  /// The names, types and values of an item's attributes together.
  public static final int ITEM_ATTRIBUTES_BYTES_MAX = 1 << 20;

  /// The name or the type of an attribute, in Unicode code points.
  public static final int ATTRIBUTE_NAME_CHARACTERS_MAX = 256;

  public static final int ITEM_TRACE_HEADER_BYTES_MAX = 4096;

  public static final int QUEUE_TAGS_MAX = 50;

  /// The key and the value of a tag, in Unicode code points.
  public static final int TAG_KEY_CHARACTERS_MAX = 128;

  public static final int TAG_VALUE_CHARACTERS_MAX = 256;

  /// The keys and values of a queue's `sqs` settings together.
  public static final int QUEUE_SQS_BYTES_MAX = 65_536;

  /// Longer error texts are truncated.
  public static final int ITEM_ERROR_BYTES_MAX = 2000;

  public static final int PAUSE_NOTE_BYTES_MAX = 2000;

  /// The `kind`, `reference` and `error` that a redrive selects by.
  public static final int REDRIVE_TEXT_BYTES_MAX = 2000;

  /// The `ids` of `queue.redrive` and `storage/items.run`.
  public static final int SELECTED_ITEMS_MAX = 1000;

  /// The `sample` of `queue.failures`.
  public static final int FAILURES_SAMPLE_MAX = 10_000;

  /// The `limit` of `queue.failures`.
  public static final int FAILURES_ITEMS_MAX = 20;

  /// An item whose `enqueue_at` or `retry_at` is less than this far ahead is available immediately.
  public static final Duration SCHEDULE_MIN = Duration.ofMillis(100);

  /// The shortest time between a lease's deadline and its expiry.
  public static final Duration LEASE_EXPIRY_DELAY_MIN = Duration.ofMillis(25);

  /// The longest time between a lease's deadline and its expiry.
  public static final Duration LEASE_EXPIRY_DELAY_MAX = Duration.ofMillis(75);

  /// The default page size of list calls.
  public static final int LIST_LIMIT_DEFAULT = 1000;

  /// Applies only to `queues.list`. `items.list` and `scheduled.list` have no upper limit.
  public static final int QUEUES_LIST_LIMIT_MAX = 65_536;

  /// Characters of an item's id.
  public static final int ITEM_ID_LENGTH = 27;

  public static final String ITEM_ID_MIN = "000000000000000000000000000";
  public static final String ITEM_ID_MAX = "aWgEPTl1tmebfsQzFP4bxwgy80V";

  /// The default limit, which a node's settings can change.
  public static final BodyLimit PRODUCE_BODY = BodyLimit.decimal(5_000_000);

  /// The detail `advice` of the error for a request that exceeds [#PRODUCE_BODY].
  public static final String PRODUCE_BODY_ADVICE =
      "JSON carries binary payloads as base64, which adds a third to their size; store large files "
          + "elsewhere and send their address, or raise the node's setting http.produce-body-max";

  public static final BodyLimit IMPORT_BODY = BodyLimit.binary(64_000_000);
  public static final BodyLimit UPDATE_BODY = BodyLimit.binary(512_000);
  public static final BodyLimit OTHER_BODY = BodyLimit.binary(256_000);

  /// Has room for the largest value, even if JSON escapes each of its characters.
  public static final BodyLimit CHECKPOINT_BODY = BodyLimit.binary(6_400_000);

  public static final BodyLimit SIGNAL_BODY = BodyLimit.binary(512_000);

  /// For `queues.plan`.
  public static final BodyLimit PLAN_BODY = BodyLimit.decimal(4_000_000);

  /// The priority that is leased first.
  public static final int PRIORITY_FIRST = 1;

  public static final int PRIORITY_DEFAULT = 3;

  public static final int PRIORITY_LAST = 5;

  /// The length of a tenant or group name, in Unicode code points.
  public static final int FLOW_NAME_CHARACTERS_MAX = 500;

  /// The longest time for which an item can be `unique`.
  public static final Duration UNIQUE_MAX = Duration.ofHours(24);

  /// The follow-ups or parts of one call.
  public static final int FOLLOW_UPS_MAX = 10_000;

  public static final int RESULT_BYTES_MAX = 65_536;

  /// The value of a step, or the state of a loop.
  public static final int STEP_BYTES_MAX = 1 << 20;

  /// The most entries in one `queue.checkpoint.batch`.
  public static final int CHECKPOINT_BATCH_MAX = 100;

  public static final int MEMO_BYTES_MAX = 4096;
  public static final int PROGRESS_BYTES_MAX = 256;
  public static final Duration KEEP_MAX = Duration.ofDays(3650);
  public static final Duration TOPIC_KEEP_MIN = Duration.ofMinutes(1);

  /// The failure handlers of one queue.
  public static final int FAILURE_HANDLERS_MAX = 200;

  public static final int SCHEDULE_NAME_BYTES_MAX = 200;

  /// The kind of the jobs that a failure handler handles, and of the jobs that it adds.
  public static final int HANDLED_KIND_BYTES_MAX = 500;

  public static final int HANDLER_KIND_BYTES_MAX = 512;

  /// The subscriptions of one queue.
  public static final int SUBSCRIPTIONS_MAX = 100;

  /// The `kinds` of one subscription together.
  public static final int SUBSCRIPTION_KINDS_BYTES_MAX = 4096;

  private Limits() {}
}
