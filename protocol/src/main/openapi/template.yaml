# The hand-written parts of openapi.yaml. After a change, run bin/generate-api.
#
# Everything except `calls` is copied. The generator adds the default response to each operation, a schema for each message of
# querator.proto, and a path for each constant of Call, from its entry under `calls`:
#
#   tag, summary  Required.
#   description   Optional.
#   headers       Optional. Names from components.parameters, in addition to Accept.
#   requests      Example requests by name.
#   result        What a successful response contains. Leave it out if the call returns a plain Reply.
#   responses     Example responses by name, required with `result`.
#   errors        The error messages, in the order in which the call checks for them.
openapi: 3.1.0
info:
  title: Querator
  version: "1"
  summary: A work queue over HTTP that keeps its items in the database you already operate.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
  description: |
    Producers add items to a **queue**. Consumers **lease** items, process them, and then **complete** or **retry** them. When a
    lease expires, its items become available again. A queue has one or more **partitions**. Each partition is a FIFO queue, and
    all items of one response come from the same partition.

    **Requests.** Every call is a `POST`. The query string is ignored, and a trailing slash makes a different path.
    `Content-Type` is `application/json` (the default, also for `*/*` and `application/*`) or `application/protobuf`, which is the
    binary encoding of the message named by `x-protobuf-message` (proto3, package `querator`).
    `application/vnd.querator.v0.9+protobuf` is the same encoding, but nodes of earlier releases refuse it instead of ignoring the
    fields that they do not know. Anything after the first `;` or `,`
    in that header is ignored. `Accept` decides the encoding of the response: the first listed type if it is supported, and
    otherwise the supported type with the highest `q`. A request without `Accept` is answered in its own encoding. Every `GET` path also supports `HEAD`.

    **JSON** follows proto3 JSON. Each field has the name given here; requests may also use its Protobuf name
    (`x-protobuf-name`). Unknown and duplicate fields are rejected, and `null` means that a field is not set. An int32 can be a
    number or a string. Bytes are base64 in either alphabet, with or without padding. Timestamps follow RFC 3339. An empty list
    can stand for an empty object. A field named `json` is any JSON value, and in Protobuf a string with the text of that value.
    Responses list fields in the order of their numbers, and give timestamps in UTC. They omit zero values, except for
    `partition` and `items` of a lease or next.

    **A response has all of its fields**, and later releases add more, so clients must ignore the fields that they do not know.

    **Routing.** In a cluster, successful responses to lease, next, complete, retry, extend and release have the headers
    `Querator-Node` and `Querator-Owner`. They hold opaque ids of the node that responded and of the partition's owner. Any node
    accepts any request, but a request that is sent to the owner does not have to be forwarded. The response to a produce with
    an `idempotency_key` can have the header `Querator-Next-Key`, with an unused key, its partition and that partition's owner.

    **Warnings.** A successful response to a change has the header `Querator-Warning` if the node could not write the change to
    its audit log in time. The header's value is a message for people, and the change has taken effect.

    **Durations** are strings in Go's format, such as `1m30s`, `300ms` or `1.5h`. **Lengths** (`x-max-bytes`) count bytes of
    UTF-8. **Item ids** are KSUIDs; within a partition, they sort in queue order.

    **Queue names** can use any script, but no white space and no `~`. The name of a new queue, or a newly set `dead_queue`, also
    cannot contain control or format characters (Unicode categories Cc and Cf), because these invisible characters can make two
    names look alike or change the order in which a name is displayed. The joiner U+200D is allowed only inside an emoji. An
    existing queue with such a name keeps working.

    **Errors** are returned as a `Reply` whose `code` equals the HTTP status. Status 454 means that the client should send the same
    request again; `details.outcome` says whether the request may already have taken effect. `x-messages` lists the error messages
    of a call in the order of its checks, with `<x>` as a placeholder.
security:
  - ApiKey: []
  - {}
servers:
  - url: http://localhost:2319
tags:
  - name: queue
    description: Produce, lease, complete and retry items.
  - name: queues
    description: Create, change and inspect queues.
  - name: schedules
    description: Add items on a cron schedule or at a fixed interval.
  - name: push
    description: Have the cluster POST the items of a queue to a URL, and accept CloudEvents.
  - name: storage
    description: Inspect, import and move the items and partitions of a queue.
  - name: access
    description: Namespaces, users, roles and API keys.
  - name: node
    description: Health, metrics and the state of the cluster.
calls:
  /v1/queue.produce:
    tag: queue
    summary: Adds items to a queue.
    description: |
      The items are stored in one partition, in order and atomically, and are on disk before the call returns 200. If the
      items have tenants or groups and the queue has several partitions, this holds separately for each tenant, and for each
      group that has no tenant. An item with `enqueue_at` is scheduled: consumers do not get it before that time.
      `request_timeout` defaults to `1m`. With an idempotency key
      (deduplication), repeating the request within 15 minutes adds nothing and returns the same response. The response
      has the `partition`, the `ids` of the items, and whether the request was a repeat.
    headers: [IdempotencyKey, TraceParent]
    requests:
      front-page: {"queue_name": "email-queue","items": [{"kind": "welcome-email","reference": "user-123","json": {"email": "user@example.com"}}]}
      scheduled-with-key: {"queue_name":"email-queue","request_timeout":"1m","items":[{"kind":"reminder","reference":"user-123","encoding":"json","enqueue_at":"2036-03-01T08:00:00Z","bytes":"e30="}],"idempotency_key":"reminder-user-123"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 queue_name is invalid; an item can name its queue only in 'then' and 'parts'
      - $ref: '#/components/x-messages/queueName'
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 items cannot be empty; at least one item is required
      - 400 items is invalid; max_produce_batch_size is 1000 but received <n>
      - $ref: '#/components/x-messages/newItem'
      - 454 queue is paused; <note>
      - 454 queue is paused
      - 400 idempotency key is invalid; cannot be blank
      - 400 idempotency key is invalid; the header 'Idempotency-Key' and the field 'idempotency_key' differ
      - 400 idempotency key is invalid; cannot be greater than '256' bytes
      - 454 namespace quota exceeded; '<n>' allows <limit> calls a second, try again later
      - 454 namespace quota exceeded; '<n>' allows <limit> items, try again later
      - 400 idempotency key is invalid; it has been used for a request with other items
      - 400 request is invalid; the storage refuses its data
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
  /v1/queue.lease:
    tag: queue
    summary: "Leases items, which hides them from other consumers until the lease timeout (SQS: visibility timeout)."
    description: |
      Returns the oldest items of one partition: at most `batch_size` items and 16 MiB of payload, but always at least one
      item. If no item is available, the call waits for up to `request_timeout` (long polling) and returns as soon as there is
      one. Items that arrive while several calls wait are handed out one at a time, round robin. A client that disconnects
      gets nothing, and its `client_id` can be used again at once. If the timeout expires while a lease is being written, the
      node waits one more second and then returns 454 with `outcome` `unknown`. Any items that were leased for that call are
      delivered again.
    requests:
      ten-items: {"queue_name":"email-queue","batch_size":10,"client_id":"worker-1","request_timeout":"1m"}
    result: At least one item.
    responses:
      one-item: {"queue_name":"email-queue","partition":0,"items":[{"kind":"welcome-email","reference":"user-123","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","attempts":1,"lease_deadline":"2036-03-01T08:01:00.123456Z","bytes":"eyJlbWFpbCI6ICJ1c2VyQGV4YW1wbGUuY29tIn0=","lease_left":"59.999s"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 payload_as is invalid; must be 'bytes', 'utf8' or 'json'
      - 400 queue is a topic; subscribe a queue to '<q>'
      - $ref: '#/components/x-messages/queueName'
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 invalid client id; cannot be empty
      - 400 invalid client id; cannot be greater than '2000' characters
      - 400 client id is invalid; cannot contain a NUL character
      - 400 invalid batch size; must be greater than zero
      - 400 invalid batch size; max_lease_batch_size is 1000, but <n> was requested
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - '400 lease timeout is invalid; <go text> - expected format: 30s, 8m or 1h'
      - 400 lease timeout is invalid; must be between '0s' and '24h' but '<d>' was requested
      - 454 namespace quota exceeded; '<n>' allows <limit> calls a second, try again later
      - 400 duplicate client id; a client cannot make multiple leased requests to the same queue
      - 454 namespace quota exceeded; '<n>' allows <limit> waiting calls, try again later
      - 454 request timeout; no items are in the queue, try again
      - 454 request timeout; the request was not finished in time, try again
      - 454 the lease ran out before it could be delivered; try again, and use a longer lease_timeout if this recurs
      - $ref: '#/components/x-messages/partition'
  /v1/queue.complete:
    tag: queue
    summary: Completes (acknowledges) leased items.
    description: |
      The call is atomic. If one id is no longer leased, no item is completed unless `partial` is set. `lost` lists such ids.

      The id of a lease that has run out still counts, unless the item has since ended, split or waited, its group or checkpoints
      forbid it, or the partition has a new owner. A worker that holds the item by then loses its lease.

      `done` completes items with a result and with follow-ups. Follow-ups are validated like the items of queue.produce, need
      the permission `queue.produce` for their queues, and are added exactly once if this call completes their item.
    requests:
      two-items: {"queue_name":"email-queue","request_timeout":"1m","ids":["38j2WTwJsQKcKBGiDlBIgMHJnMb","38j2WTwJsQKcKBGiDlBIgMHJnMc"]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 done is invalid; '<id>' is listed twice
      - 400 result is invalid; cannot be greater than '65536' bytes
      - 400 result is invalid; cannot contain a NUL character
      - 400 then is invalid; max_items is 10000 but received <n>
      - 400 then is invalid; no such queue named '<q>'
      - 400 then queue name is invalid; cannot be greater than '512' bytes
      - 400 then queue name is invalid; cannot contain a NUL character
      - $ref: '#/components/x-messages/newItem'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
      - 454 namespace quota exceeded; '<n>' allows <limit> items, try again later
      - 400 done is invalid; cannot be given with 'follow'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; they are from partitions <p> and <p>, send the ids of each lease in a call of their own
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 ids is invalid; list of ids cannot be empty
      - 400 ids is invalid; max_complete_batch_size is 1000 but received <n>
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 400 invalid storage id; '<id>' does not exist
      - 400 item(s) cannot be completed; '<id>' is not marked as leased
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.retry:
    tag: queue
    summary: Returns leased items to the queue, at once or later, or moves them to the dead-letter queue.
    description: |
      The call is atomic, like queue.complete. Without `retry_at` and `delay`, the item waits for the queue's back-off, if it
      has one. If its time is in the past or less than 100 ms ahead, the item goes to the end of its partition with a new id.
      Otherwise it is scheduled for that time. `dead` moves
      the item to the dead-letter queue.
    requests:
      now-later-and-dead: {"queue_name":"email-queue","items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"},{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMc","retry_at":"2036-03-01T09:00:00Z"},{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMd","dead":true}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; they are from partitions <p> and <p>, send the ids of each lease in a call of their own
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 items is invalid; list of items cannot be empty
      - 400 items is invalid; max_complete_batch_size is 1000 but received <n>
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - '400 delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 delay is invalid; cannot be negative
      - 400 delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 delay is invalid; give either 'delay' or 'retry_at'
      - 400 error is invalid; cannot contain a NUL character
      - 400 retry_at is invalid; not within the years 1 to 9999
      - 400 invalid storage id; '<id>' does not exist
      - 400 item(s) cannot be retried; '<id>' is not marked as leased
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.extend:
    tag: queue
    summary: Extends leases (a heartbeat for long jobs).
    description: |
      Each lease then ends `lease_timeout` from now, but never after its item expires, and earlier than before only with
      `exact`. While a lease is extended in time, no other consumer gets the item. Ids that are no longer leased are returned
      as `lost`, and the other leases are still extended.
    requests:
      one-item: {"queue_name":"email-queue","ids":["38j2WTwJsQKcKBGiDlBIgMHJnMb"],"lease_timeout":"1m"}
    result: The result for each item.
    responses:
      one-item: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","lease_deadline":"2036-03-01T08:01:00.123456Z","lease_left":"59.999s"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 progress is invalid; cannot be greater than '256' bytes
      - 400 progress is invalid; cannot contain a NUL character
      - 400 check_only is invalid; cannot be given with 'exact' or 'follow'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; they are from partitions <p> and <p>, send the ids of each lease in a call of their own
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 ids is invalid; list of ids cannot be empty
      - 400 ids is invalid; max_extend_batch_size is 1000 but received <n>
      - '400 lease timeout is invalid; <go text> - expected format: 30s, 8m or 1h'
      - 400 lease timeout is invalid; must be between '1s' and '24h' but '<d>' was requested
      - 400 lease timeout is invalid; must be between '0s' and '24h' but '<d>' was requested
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.release:
    tag: queue
    summary: Returns leased items to the queue without counting an attempt.
    description: |
      Without `delay`, the items keep their places in the queue, and are leased again under new ids. Ids that are no longer leased are returned in `lost`, and fail
      the call only if `partial` is false.
    requests:
      one-item: {"queue_name":"email-queue","ids":["38j2WTwJsQKcKBGiDlBIgMHJnMb"]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; they are from partitions <p> and <p>, send the ids of each lease in a call of their own
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 ids is invalid; list of ids cannot be empty
      - 400 ids is invalid; max_release_batch_size is 1000 but received <n>
      - '400 delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 delay is invalid; cannot be negative
      - 400 delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - '400 hold is invalid; <go text> - expected format: 30s, 5m or 1h'
      - 400 hold is invalid; cannot be negative
      - 400 hold is invalid; maximum is '1h0m0s' but '<d>' was requested
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 400 invalid storage id; '<id>' does not exist
      - 400 item(s) cannot be released; '<id>' is not marked as leased
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.next:
    tag: queue
    summary: Completes or retries items and leases the next ones, in one call.
    description: |
      If the partition has more items, the whole call is one commit, so a busy worker needs only one call per item. Otherwise
      the call waits for up to `request_timeout`, like queue.lease. Completions and retries take effect even if no new item
      arrives; the response is then 200 with an empty list of items. Ids that are no longer leased are returned in `lost` and do not fail
      the call. While another partition has older items, one in 16 calls with a `request_timeout` leases from any partition,
      so that no partition is starved.
    requests:
      done-and-next: {"queue_name":"email-queue","ids":["38j2WTwJsQKcKBGiDlBIgMHJnMb"],"request_timeout":"20s","payload_as":"json"}
    result: The next items, if there are any.
    responses:
      one-item: {"queue_name":"email-queue","partition":0,"items":[{"kind":"welcome-email","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","attempts":1,"lease_deadline":"2036-03-01T08:01:00.123456Z","lease_left":"59.999s","json":{"email":"user@example.com"}}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 payload_as is invalid; must be 'bytes', 'utf8' or 'json'
      - 400 done is invalid; '<id>' is listed twice
      - 400 result is invalid; cannot be greater than '65536' bytes
      - 400 result is invalid; cannot contain a NUL character
      - 400 then is invalid; max_items is 10000 but received <n>
      - 400 then is invalid; no such queue named '<q>'
      - 400 then queue name is invalid; cannot be greater than '512' bytes
      - 400 then queue name is invalid; cannot contain a NUL character
      - $ref: '#/components/x-messages/newItem'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
      - 454 namespace quota exceeded; '<n>' allows <limit> items, try again later
      - 400 queue is a topic; subscribe a queue to '<q>'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; they are from partitions <p> and <p>, send the ids of each lease in a call of their own
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 invalid client id; cannot be empty
      - 400 invalid client id; cannot be greater than '2000' characters
      - 400 client id is invalid; cannot contain a NUL character
      - 400 invalid batch size; must be greater than zero
      - 400 invalid batch size; max_lease_batch_size is 1000, but <n> was requested
      - 400 ids is invalid; max_next_batch_size is 1000 but received <n>
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - '400 delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 delay is invalid; cannot be negative
      - 400 delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 delay is invalid; give either 'delay' or 'retry_at'
      - 400 error is invalid; cannot contain a NUL character
      - 400 retry_at is invalid; not within the years 1 to 9999
      - 454 namespace quota exceeded; '<n>' allows <limit> calls a second, try again later
      - 400 duplicate client id; a client cannot make multiple leased requests to the same queue
      - 454 namespace quota exceeded; '<n>' allows <limit> waiting calls, try again later
      - 454 request timeout; the request was not finished in time, try again
      - 454 the lease ran out before it could be delivered; try again, and use a longer lease_timeout if this recurs
      - $ref: '#/components/x-messages/partition'
  /v1/queue.split:
    tag: queue
    summary: Ends the lease of an item and sends its parts. The item is leased again when they have ended.
    description: |
      The item continues once, when all parts have ended or its timeout is over. It then has a higher `step`, the `memo`, and
      the counts in `parts`. Parts are validated like the items of queue.produce, and need the permission `queue.produce` for
      their queues.
    requests:
      two-parts: {"queue_name":"videos","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","parts":[{"queue_name":"segments","utf8":"0"},{"queue_name":"segments","utf8":"1"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 parts is invalid; max_items is 10000 but received <n>
      - 400 parts is invalid; no such queue named '<q>'
      - 400 parts queue name is invalid; cannot be greater than '512' bytes
      - 400 parts queue name is invalid; cannot contain a NUL character
      - $ref: '#/components/x-messages/newItem'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
      - 400 parts is invalid; a part cannot be unique
      - 400 parts is invalid; a part cannot wait in the group of its own item
      - 400 parts is invalid; a part cannot wait in the group of an item that waits for it, use another group
      - 400 until and sleep cannot be used with parts, memo, gather or require_success
      - 400 sleep is invalid; it needs a timeout, and cannot be used with until
      - 400 until is invalid; cannot have more than '32' names
      - 400 until is invalid; a name cannot be empty
      - 400 until is invalid; cannot be greater than '256' bytes
      - 400 until is invalid; cannot contain a NUL character
      - 400 gather is invalid; cannot be greater than '256' bytes
      - 400 gather is invalid; cannot contain a NUL character
      - 400 queue keeps nothing; set keep on '<q>'
      - 400 timeout is invalid; cannot be less than '1ms'
      - 400 memo is invalid; cannot be greater than '4096' bytes
      - 400 memo is invalid; cannot contain a NUL character
      - '400 timeout is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 timeout is invalid; cannot be negative
      - 400 timeout is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 timeout is invalid; cannot be less than '1s'
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 400 invalid storage id; '<id>' does not exist
      - 400 item(s) cannot be split; '<id>' is not marked as leased
      - 454 namespace quota exceeded; '<n>' allows <limit> items, try again later
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.parts:
    tag: queue
    summary: Lists the parts of an item's last split.
    description: |
      By default, the call lists the parts that have ended. With `open`, `summary`, `state` or `cause`, it also searches the
      queues of the parts, for up to five seconds. It leaves out the open parts in queues that the caller may not read.

      The list lasts until the item splits again or ends, and in a queue with `keep` for as long as the item is kept. The
      permission `queue.stats` also allows this call.
    requests:
      first-page: {"queue_name":"videos","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    result: One page of parts.
    responses:
      two-parts: {"items":[{"state":"completed","result":"a.mp4"},{"part":1,"state":"failed","reason":"rejected","error":"no audio"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 400 invalid storage id; '<id>' does not exist
      - 400 limit is invalid; must be 0 to 1000
      - 400 pivot is invalid; cannot be negative
      - 400 pivot is invalid; cannot be given with 'summary'
      - 400 state is invalid; must be one of <list>
      - $ref: '#/components/x-messages/partition'
  /v1/queue.wait:
    tag: queue
    summary: Waits until an item has ended, and returns its state and result.
    description: |
      The queue must have `keep`. The call returns as soon as `state` is `completed`, `dead` or `gone`, and otherwise after
      `request_timeout` with the current state. The item has no payload. If no item has the `alias` yet, the call waits for
      one, and returns `gone` only at its timeout.
    requests:
      half-a-minute: {"queue_name":"reports","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","request_timeout":"30s"}
    result: The item's state.
    responses:
      completed: {"state":"completed","item":{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMc","origin":"38j2WTwJsQKcKBGiDlBIgMHJnMb","attempts":1,"result":"12 pages"},"seen":"5f0c1b7e9a3d2c48"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 after_outbox is invalid; it needs 'alias', because an outbox row has no id yet
      - 454 the job may still be in an outbox; <text>, see `querator doctor`
      - $ref: '#/components/x-messages/queueName'
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - '400 request timeout is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 request timeout is invalid; cannot be negative
      - 400 request timeout is invalid; maximum is '15m0s' but '<d>' was requested
      - 400 queue keeps nothing; set keep on '<q>'
      - 454 namespace quota exceeded; '<n>' allows <limit> waiting calls, try again later
      - $ref: '#/components/x-messages/partition'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
      - 400 alias is invalid; give either an id or an alias
      - 454 request timeout; there are too many items to search for one that has moved, ask storage/items.find for its present id
  /v1/queue.cancel:
    tag: queue
    summary: Cancels items and their parts.
    description: |
      A waiting or delayed item ends at once, and a leased item ends with its lease. After `cancelled` or `cancelling`, the
      item is never delivered again, adds no follow-ups or parts, and is neither copied to subscribers nor dead-lettered. Its
      parts are cancelled shortly afterwards, at every depth. The call is safe to repeat.
    requests:
      by-id: {"queue_name":"reports","ids":["38j2WTwJsQKcKBGiDlBIgMHJnMb"],"reason":"the customer closed the page"}
    result: The state of each item.
    responses:
      done: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","state":"cancelled"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 cancel_parts is invalid; set keep on '<q>'
      - 400 after_outbox is invalid; it needs 'alias', because an outbox row has no id yet
      - 454 the job may still be in an outbox; <text>, see `querator doctor`
      - $ref: '#/components/x-messages/queueName'
      - 400 ids is invalid; give either 'ids' or 'alias'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
      - 454 request timeout; there are too many items to search for one that has moved, ask storage/items.find for its present id
      - 400 ids is invalid; max_items is 1000 but received <n>
      - 400 reason is invalid; cannot be greater than '1024' bytes
      - 400 reason is invalid; cannot contain a NUL character
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - $ref: '#/components/x-messages/partition'
  /v1/queue.checkpoint:
    tag: queue
    summary: Stores the outcome of a step of a leased item.
    description: |
      The first write of a name wins unless `replace` is set, and the response has the stored value. The queue must have `keep`,
      unless the item already has checkpoints or has waited.
      With `round`, the call starts, advances or ends a loop, or stores a step of its current round.
      If the item has no room for the step, `details.limit` of the error is `checkpoints`, `bytes` or `loops`.
    requests:
      by-id: {"queue_name":"orders","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","name":"charge","value":"17"}
    result: The stored checkpoint.
    responses:
      done: {"name":"charge","value":"17","created":true}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 name is invalid; a name cannot be empty
      - 400 name is invalid; cannot be greater than '256' bytes
      - 400 name is invalid; cannot contain a NUL character
      - 400 value is invalid; cannot be greater than '1048576' bytes
      - 400 value is invalid; cannot contain a NUL character
      - 400 name is invalid; an item cannot have more than '10000' checkpoints or signals
      - 400 value is invalid; the checkpoints or signals of an item cannot exceed '16777216' bytes
      - 400 timed_out is invalid; cannot be used with value, replace or rejected
      - 400 loop is invalid; cannot be greater than '256' bytes
      - 400 loop is invalid; cannot contain a NUL character
      - 400 round is invalid; the rounds of a loop count from 1
      - 400 round is invalid; the timeout of a signal belongs to no round
      - 400 finished is invalid; to end a loop, give it as name instead of loop
      - 400 round is invalid; a loop cannot use replace, or rejected without finished
      - 400 round is invalid; a step needs the current round of its loop, and a loop needs its next round and a name that no step has
      - 400 name is invalid; an item cannot have more than '64' unfinished loops
      - 400 item(s) cannot be checkpointed; '<id>' is not marked as leased
      - 400 queue keeps nothing; set keep on '<q>'
      - 400 invalid storage id; '<id>' does not exist
      - 454 request timeout; the request was not finished in time, try again
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - $ref: '#/components/x-messages/partition'
  /v1/queue.checkpoint.batch:
    tag: queue
    summary: Stores steps of several leased items of one partition.
    description: |
      Each entry succeeds or fails by itself, with the response or the error of `queue.checkpoint`. An entry also fails if it
      names another queue, or if its response would be an earlier value of more than 64 KiB.
    requests:
      one-step: {"queue_name":"orders","items":[{"queue_name":"orders","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","name":"charge","value":"17"}]}
    result: The result for each entry.
    responses:
      one-step: {"items":[{"checkpoint":{"name":"charge","value":"17","created":true}}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; they are from partitions <p> and <p>, send the ids of each lease in a call of their own
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 items is invalid; a batch must have 1 to 100 entries
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.signal:
    tag: queue
    summary: Stores a signal for an item, and wakes the item if it waits for that signal.
    description: |
      The first signal of a name wins, and the response has the stored value. If `timed_out` is true, the item had stopped
      waiting. The queue must have `keep`, unless the item already has checkpoints or has waited.
    requests:
      by-id: {"queue_name":"orders","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","name":"approval","value":"true"}
    result: The stored signal.
    responses:
      done: {"name":"approval","value":"true","created":true,"signal":true}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 after_outbox is invalid; it needs 'alias', because an outbox row has no id yet
      - 454 the job may still be in an outbox; <text>, see `querator doctor`
      - $ref: '#/components/x-messages/queueName'
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 name is invalid; a name cannot be empty
      - 400 name is invalid; cannot be greater than '256' bytes
      - 400 name is invalid; cannot contain a NUL character
      - 400 value is invalid; cannot be greater than '65536' bytes
      - 400 value is invalid; cannot contain a NUL character
      - 400 name is invalid; an item cannot have more than '10000' checkpoints or signals
      - 400 value is invalid; the checkpoints or signals of an item cannot exceed '16777216' bytes
      - 400 alias is invalid; no item has the alias '<alias>'
      - 400 alias is invalid; give either an id or an alias
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 item cannot be signalled; '<id>' has ended
      - 400 queue keeps nothing; set keep on '<q>'
      - 400 invalid storage id; '<id>' does not exist
      - 454 request timeout; the request was not finished in time, try again
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - $ref: '#/components/x-messages/partition'
  /v1/queue.checkpoints:
    tag: queue
    summary: Lists one page of an item's checkpoints and signals.
    description: |
      A page has at most 1,000 entries and 1 MiB of values. The permission `queue.stats` also allows this call.
    requests:
      by-id: {"queue_name":"orders","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    result: One page of checkpoints.
    responses:
      done: {"items":[{"name":"charge","value":"17"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 pivot is invalid; must be the next of the previous page
      - 400 of_failed_job is invalid; '<id>' is not the job of a failure handler
      - 400 checkpoints are gone; the failed job '<id>' was redriven or deleted, or is no longer kept where its handler runs
      - 400 queue keeps nothing; set keep on '<q>'
      - 400 invalid storage id; '<id>' does not exist
      - 454 request timeout; the request was not finished in time, try again
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - $ref: '#/components/x-messages/partition'
  /v1/subscriptions.put:
    tag: queues
    summary: Creates or changes a subscription, which copies completed items into another queue.
    description: |
      The queue must have `keep`, and the caller needs the permission `queue.produce` for `to`. A later call can change
      `kinds` and `until`, and keeps the subscription's place. It is refused if it has another `to` or `since`. The call returns when every
      partition has applied the subscription.
    requests:
      orders: {"queue_name":"events","to":"mail","kinds":["order.*"]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 queue keeps nothing; set keep on '<q>'
      - 400 to is invalid; cannot be empty
      - 400 to is invalid; no such queue named '<q>'
      - 400 to is invalid; '<q>' is a topic
      - 400 to is invalid; a queue is copied into itself only with an until in the past
      - 400 to queue name is invalid; cannot be greater than '512' bytes
      - 400 to queue name is invalid; cannot contain a NUL character
      - 400 name is invalid; cannot be greater than '512' bytes
      - 400 name is invalid; cannot contain a NUL character
      - 400 name is invalid; cannot contain control and format characters, which nobody sees, found <U+xxxx>
      - 400 kinds is invalid; cannot be greater than '4096' bytes
      - 400 kinds is invalid; cannot contain a NUL character
      - 400 since is invalid; not within the years 1 to 9999
      - 400 until is invalid; not within the years 1 to 9999
      - 400 until is invalid; must be later than 'since'
      - 400 subscription is invalid; a queue can have at most 100
      - "400 subscription is invalid; '<n>' exists with another to or since: leave out since to continue it, use another name, or delete it first"
      - 400 kinds is invalid; the only wildcard is *, and each kind needs its own entry, but found '<kind>'
      - "400 since is invalid; the number of partitions changed at '<time>', so a group's items could arrive out of order: start later, or send accept_reordering (--accept-reordering)"
      - $ref: '#/components/x-messages/partition'
  /v1/subscriptions.list:
    tag: queues
    summary: Lists the subscriptions of a queue, and how far each has come.
    requests:
      events: {"queue_name":"events"}
    result: All subscriptions, sorted by name.
    responses:
      one: {"items":[{"queue_name":"events","to":"mail","name":"mail","kinds":["order.*"],"copied":120}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - $ref: '#/components/x-messages/partition'
  /v1/subscriptions.delete:
    tag: queues
    summary: Deletes a subscription, if it exists.
    description: |
      Copies that were already made are still delivered. The permissions that subscriptions.put needs also allow this call.
    requests:
      mail: {"queue_name":"events","name":"mail"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
  /v1/queue.pause:
    tag: queue
    summary: Pauses leasing, producing or both.
    description: |
      The pause lasts until queue.resume, even across restarts, and a further pause only adds to it. Items that are already leased can still be completed, extended
      and retried.
    requests:
      for-an-upgrade: {"queue_name":"email-queue","lease":true,"note":"mail server is being replaced"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 pause is invalid; one of 'lease', 'produce' must be true
      - 400 note is invalid; cannot be greater than '2000' characters
      - 400 note is invalid; cannot contain a NUL character
  /v1/queue.resume:
    tag: queue
    summary: Ends a queue's pause, and any hold that a release has set.
    description: Does nothing if the queue is neither paused nor held. Paused tenants stay paused.
    requests:
      a-queue: {"queue_name":"email-queue"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
  /v1/queue.redrive:
    tag: queue
    summary: Moves items from a dead-letter queue back to their source queues, or to another queue.
    description: |
      The redrive continues after the call returns, even if nodes fail; redrives.list shows its progress. Each item arrives
      once, with its payload, headers, origin and last error, and its attempts start again from zero. Items that are leased in
      the dead-letter queue, or that arrive there later, stay. The redrive waits while the target queue of its next item is
      paused for producing. A dead-letter queue has at most one redrive at a time.

      `ids` can be origins or current ids. An item that returns to the queue in which it died replaces the kept record of its
      death. An item that must be resumed but cannot be stays in the dead-letter queue, and is counted in `kept`.
    requests:
      what-would-go: {"dead_queue":"email-dead","dry_run":true}
      what-timed-out: {"dead_queue":"email-dead","error":"timeout","rate":50}
    result: The redrive that has started or, for a dry run, the items that would be moved.
    responses:
      dry-run: {"total":1203,"counts":[{"kind":"welcome-email","error":"timeout","count":1200},{"kind":"welcome-email","count":3}]}
      begun: {"redrive":{"dead_queue":"email-dead","id":"0b4e6a70-5a2f-4f0c-9c5e-3a1f6d1c2b7a","error":"timeout","came_before":"2026-03-01T08:00:00Z","rate":50,"started_at":"2026-03-01T08:00:00Z"}}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 rerun_step is invalid; <text>
      - $ref: '#/components/x-messages/queueName'
      - 400 to is invalid; cannot contain a NUL character
      - 400 to is invalid; '<q>' is the dead queue itself
      - 400 selector is required; the request selects all items
      - 400 <field> is invalid; an empty value would select everything, so give a value or leave the field out
      - 400 to is invalid; no such queue named '<q>'
      - 400 kind is invalid; cannot be greater than '2000' characters
      - 400 kind is invalid; cannot contain a NUL character
      - 400 reference is invalid; cannot be greater than '2000' characters
      - 400 reference is invalid; cannot contain a NUL character
      - 400 error is invalid; cannot be greater than '2000' characters
      - 400 error is invalid; cannot contain a NUL character
      - '400 older_than is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 older_than is invalid; cannot be negative
      - 400 older_than is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 max is invalid; cannot be negative
      - 400 rate is invalid; cannot be negative
      - 400 error_match is invalid; must be 'exact', 'contains' or 'cause', and needs 'error'
      - 400 ids is invalid; cannot have more than 1000 ids
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 400 redrive is invalid; '<id>' of '<q>' is under way, wait for its end or use redrives.stop
      - $ref: '#/components/x-messages/partition'
  /v1/redrives.list:
    tag: queue
    summary: Shows the progress of redrives.
    description: Returns the latest redrive of each dead-letter queue, running or finished, newest first.
    requests:
      a-queue: {"dead_queue":"email-dead"}
    result: The redrives.
    responses:
      one-goes-on: {"items":[{"dead_queue":"email-dead","id":"0b4e6a70-5a2f-4f0c-9c5e-3a1f6d1c2b7a","error":"timeout","came_before":"2026-03-01T08:00:00Z","rate":50,"started_at":"2026-03-01T08:00:00Z","moved":350}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 limit is invalid; limit cannot be negative
  /v1/redrives.stop:
    tag: queue
    summary: Stops a redrive.
    description: Items that were already moved stay in their new queue. Does nothing if no redrive is running.
    requests:
      a-queue: {"dead_queue":"email-dead"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
  /v1/schedules.put:
    tag: schedules
    summary: Creates a schedule, or replaces the schedule of the same name.
    description: |
      Each due time adds the item exactly once, even if nodes fail. The call needs the permissions `queue.update` and
      `queue.produce`. A replaced schedule keeps its counters.
    requests:
      a-digest: {"queue_name":"email-queue","name":"digest","cron":"30 7 * * *","time_zone":"Europe/Berlin","item":{"kind":"digest"}}
    result: The schedule as it is stored.
    responses:
      a-digest: {"queue_name":"email-queue","name":"digest","cron":"30 7 * * *","time_zone":"Europe/Berlin","item":{"kind":"digest"},"overlap":"skip","catch_up":"1h0m0s","next":["2026-03-28T06:30:00Z","2026-03-29T05:30:00Z"]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 schedule does not exist; no such schedule named '<n>'
      - 400 queue_name is invalid; an item can name its queue only in 'then' and 'parts'
      - $ref: '#/components/x-messages/queueName'
      - 400 name is invalid; a schedule needs one, such as 'nightly'
      - 400 name is invalid; cannot contain a NUL character
      - 400 name is invalid; cannot be greater than '200' bytes
      - 400 name is invalid; cannot contain control or invisible characters
      - 400 schedule is invalid; give either 'cron', such as '30 2 * * *', or 'every', such as '5m'
      - '400 every is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 every is invalid; cannot be negative
      - 400 every is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 every is invalid; cannot be less than '1s'
      - 400 time_zone is invalid; expected a name such as 'Europe/Berlin' or 'UTC'
      - 400 time_zone is invalid; 'every' counts from midnight UTC, so for local times use 'cron', such as '0 0 * * *'
      - 400 cron is invalid; <why>
      - 400 item is invalid; a schedule says when, so leave out 'enqueue_at' and 'delay'
      - 400 item is invalid; use 'overlap' in place of 'unique', 'replace' and 'max_delay'
      - 400 item is invalid; use 'overlap' in place of 'unique_key'
      - 400 kind is invalid; cannot contain a NUL character
      - 400 reference is invalid; cannot contain a NUL character
      - 400 encoding is invalid; cannot contain a NUL character
      - 400 priority is invalid; <as in queue.produce>
      - 400 tenant is invalid; <as in queue.produce>
      - 400 group is invalid; <as in queue.produce>
      - 400 headers is invalid; <as in queue.produce>
      - 400 overlap is invalid; must be 'skip', 'queue' or 'allow'
      - '400 catch_up is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 catch_up is invalid; cannot be negative
      - 400 catch_up is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 catch_up is invalid; cannot be less than '1s'
      - '400 jitter is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 jitter is invalid; cannot be negative
      - 400 jitter is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 note is invalid; cannot contain a NUL character
      - 400 note is invalid; cannot be greater than '2000' bytes
      - 400 headers is invalid; a change needs their real values instead of '...'
      - 400 dry_run is invalid; cannot be given with 'only_paused'
      - 400 schedule is invalid; a queue may have 1000 schedules of 4 MiB together
      - 400 request is invalid; the storage refuses its data
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
  /v1/schedules.list:
    tag: schedules
    summary: Lists the schedules of a queue by name.
    description: |
      It shows the payloads in full. Without the permission `queue.update`, it shows `...` as the value of `push-url`,
      of `push-header-NAME`, and of headers whose names suggest a credential.
    requests:
      a-digest: {"queue_name":"email-queue"}
    result: The schedules.
    responses:
      a-digest: {"items":[{"queue_name":"email-queue","name":"digest","cron":"30 7 * * *","time_zone":"Europe/Berlin","item":{"kind":"digest"},"overlap":"skip","catch_up":"1h0m0s","next":["2026-03-28T06:30:00Z","2026-03-29T05:30:00Z"]}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 limit is invalid; limit cannot be negative
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/schedules.delete:
    tag: schedules
    summary: Deletes a schedule. Items that it has already added stay in the queue.
    description: Does nothing if there is no schedule with this name.
    requests:
      a-digest: {"queue_name":"email-queue","name":"digest"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 name is invalid; a schedule needs one, such as 'nightly'
      - 400 name is invalid; cannot contain a NUL character
      - 400 name is invalid; cannot be greater than '200' bytes
      - 400 name is invalid; cannot contain control or invisible characters
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/schedules.run:
    tag: schedules
    summary: Runs a schedule once, now.
    description: This also works while the schedule is paused. Its `overlap` setting applies, and its due times do not change.
    requests:
      a-digest: {"queue_name":"email-queue","name":"digest"}
    result: The result of the run.
    responses:
      a-digest: {"id":"2m75RTp9PBx69hw1Q7mjoB0F73Q"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 name is invalid; a schedule needs one, such as 'nightly'
      - 400 name is invalid; cannot contain a NUL character
      - 400 name is invalid; cannot be greater than '200' bytes
      - 400 name is invalid; cannot contain control or invisible characters
      - 400 schedule does not exist; no such schedule named '<n>'
      - 454 queue is paused; <note>
      - 454 queue is paused
      - 454 namespace quota exceeded; '<n>' allows <limit> calls a second, try again later
      - 454 namespace quota exceeded; '<n>' allows <limit> items, try again later
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/push.put:
    tag: push
    summary: Makes the cluster POST the items of a queue to a URL.
    description: |
      Replaces all push settings of the queue, except that it keeps its secrets if the request has none. The first such
      call generates a secret, and only its response shows that secret. The call also sets `count_retries`, and gives a
      queue without `retry_delay` a back-off. It needs the permissions `queue.update`, `queue.lease`, `queue.complete` and
      `queue.retry`.
    requests:
      a-function: {"queue_name":"email-queue","url":"http://127.0.0.1:3000/send-email","timeout":"1m"}
    result: The settings as they are stored, without secrets and header values.
    responses:
      a-function: {"queue_name":"email-queue","url":"http://127.0.0.1:3000/send-email","timeout":"1m0s","in_flight":32,"format":"plain","secret":"whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 push is invalid; see push.allow
      - 400 queue_name is invalid; a pushed queue cannot have failure_handlers, remove them first
      - 400 url is invalid; give either 'url' or 'prefixes'
      - 400 url is invalid; '<address>' is not allowed, see push.allow
      - 400 url is invalid; <why>
      - 400 prefixes is invalid; '<address>' is not allowed, see push.allow
      - 400 prefixes is invalid; <why>
      - 400 headers is invalid; <why>
      - 400 secrets is invalid; give one, or two during a rotation
      - 400 secrets is invalid; a secret is 'whsec_' followed by the base64 of 24 to 64 bytes
      - '400 timeout is invalid; <go text> - expected format: 30s or 5m'
      - 400 timeout is invalid; must be between '1s' and '15m'
      - 400 in_flight is invalid; must be between 1 and 1000
      - 400 format is invalid; must be 'plain', 'cloudevents' or 'cloudevents-json'
      - 400 tenants is invalid; at most 1000 can be listed, and one without a name stands for all others
      - 454 internal error, try your request again
  /v1/push.delete:
    tag: push
    summary: Ends push delivery for a queue, and forgets its secrets.
    description: Does nothing if the queue has no push delivery. It needs the same permissions as `push.put`.
    requests:
      a-function: {"queue_name":"email-queue"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 454 internal error, try your request again
  /v1/dead.overview:
    tag: queue
    summary: Summarises dead-letter queues by kind and error, and shows the progress of redrives.
    description: |
      The counts come from the memory of all nodes. To group the items, a queue is read for up to about 100,000 items or two
      seconds. Partitions that are not being served are left out.
      Use `queue.redrive` with `dry_run` to see what a redrive would move.
    requests:
      some: {"dead_queue":"email-dead","grouped":true}
    result: The dead-letter queues.
    responses:
      one: {"dead_queues":[{"queue_name":"email-dead","namespace":"_system","items":12}],"groups":[{"dead_queue":"email-dead","kind":"welcome-email","error":"timeout","count":12,"newest_id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","newest_at":"2026-03-01T08:00:00Z"}],"queues":2}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - $ref: '#/components/x-messages/partition'
  /v1/queue.clear:
    tag: queue
    summary: Deletes (purges) items from all partitions of a queue.
    description: |
      `queue` deletes the waiting items, and with `destructive` also the leased items. `scheduled` deletes the scheduled
      items.
    requests:
      everything: {"queue_name":"email-queue","scheduled":true,"queue":true,"destructive":true}
      one-tenant: {"queue_name":"email-queue","scheduled":true,"queue":true,"tenant":"acme"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 invalid clear request; one of 'queue', 'scheduled' must be true
      - 400 selector is required; the request selects all items
      - 400 <field> is invalid; an empty value would select everything, so give a value or leave the field out
      - 400 tenant is invalid; cannot contain a NUL character
      - 400 tenant is invalid; cannot be greater than '500' characters
      - 400 group is invalid; cannot contain a NUL character
      - 400 group is invalid; cannot be greater than '500' characters
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.reload:
    tag: queue
    summary: Makes the partitions of a queue read their state from the database again.
    requests:
      a-queue: {"queue_name":"email-queue"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/queue.stats:
    tag: queue
    summary: Returns the current numbers of items and waiting calls of a queue.
    description: The numbers are exact and come from memory.
    requests:
      a-queue: {"queue_name":"email-queue"}
    result: The statistics of the queue. `logicalQueues` has exactly one entry, with all partitions in numeric order.
    responses:
      two-partitions: {"queue_name":"email-queue","logicalQueues":[{"lease_waiting":1,"in_flight":1,"partitions":[{"total":3,"total_leased":1,"average_age":"1.5s","average_leased_age":"58.5s","scheduled":2},{"partition":1,"average_age":"0s","average_leased_age":"0s"}]}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 454 internal error, try your request again
  /v1/queue.explain:
    tag: queue
    summary: Explains why a queue delivers nothing, or where one of its items is.
    description: |
      The data comes from the memory of all nodes and, if items fail, from a sample of the failed items.
      `answer` is a one-sentence summary. `reasons` first lists what blocks the
      queue and then where its items are; each reason has a code for programs, a count, a sentence and advice. The response
      also has the underlying data, which is everything that the dashboard shows
      for a queue or an item.
    requests:
      a-queue: {"queue_name":"email-queue"}
      an-item: {"queue_name":"email-queue","id":"3NsmTxv4IFunA5YuLoVlM2aqsFe"}
    result: At least one reason.
    responses:
      all-leased: {"queue_name":"email-queue","answer":"No item is ready, and 3 consumers wait.","reasons":[{"code":"leased","count":24,"text":"24 items are leased by 'gpu-2' for 9 min. Unless completed, the first comes back in 1 min 1 s.","advice":"Wait until they are completed. If a worker hangs, stop it: its items come back."}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - $ref: '#/components/x-messages/partition'
      - 400 history is invalid; must be '5m' or '6h', and cannot be given with an id
      - 454 request timeout; there are too many items to search for one that has moved, ask storage/items.find for its present id
  /v1/queue.failures:
    tag: queue
    summary: Groups the errors of a queue's failed items by cause, and lists the items with the most attempts.
    description: |
      The call examines a bounded sample, so its cost does not depend on the size of the queue: the retrying items that are
      due next, and the items that were most recently added or returned to the queue. `sampled` says whether anything was
      left out. For the items in a dead-letter queue, use `dead.overview`.
    requests:
      a-queue: {"queue_name":"email-queue","limit":3}
    result: The causes.
    responses:
      one-cause: {"causes":[{"cause":"gateway timeout for order <n>","count":120,"example":"gateway timeout for order 17"}],"examined":120}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 sample is invalid; must be 0 to 10000
      - 400 limit is invalid; must be 0 to 20
  /v1/queues.put:
    tag: queues
    summary: Creates a queue with safe defaults, or applies the given settings to an existing queue.
    description: |
      Only `queue_name` is required. A new queue retries a failing item with exponential back-off, moves it to a dead-letter
      queue after ten attempts, or after it has waited for 30 days. Any number of processes can make this call at every start: it
      writes nothing if nothing changes. Changing an existing queue also needs the permission `queue.update`.
    requests:
      only-a-name: {"queue_name":"email-queue"}
      some-settings: {"queue_name":"email-queue","lease_timeout":"5m","max_attempts":5}
    result: What the call did.
    responses:
      created: {"result":"created"}
    errors:
      - $ref: '#/components/x-messages/newQueue'
      - 400 queue has changed; read '<n>' again, and repeat your change
      - "400 topic is invalid; '<q>' is not a topic, and an existing queue cannot become one: delete it and create it again, or use another name"
      - "400 partitions is invalid; a subscription of '<q>' is behind, and could get a group's items out of order: pause the producers, and repeat the change when it has caught up"
      - '400 keep is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 keep is invalid; cannot be negative
      - 400 keep is invalid; maximum is '87600h0m0s' but '<d>' was requested
      - 400 keep is invalid; a topic keeps its items for at least '1m'
      - 400 flow is invalid; a topic has no flow control, set it on the queues that subscribe
      - 400 strict_order is invalid; a topic's items do not fail, set it on the queues that subscribe
      - 400 dead_queue is invalid; '<q>' is a topic
      - $ref: '#/components/x-messages/failureHandlers'
      - 400 keep is invalid; delete the subscriptions of the queue first
      - 400 queue does not exist; no such queue named '<n>'
      - 400 dead_queue is invalid; '<d>' belongs to another namespace
      - 454 partition not available; partition '<p>' is failing, retry again
  /v1/queues.plan:
    tag: queues
    summary: Reports what a series of put calls would change, and changes nothing.
    description: |
      Checks each request of queues.put, subscriptions.put, schedules.put and push.put as if the earlier ones had been executed.
      Each put needs `queue.create` for its queue, and the permissions of its own call. If one is missing, the whole call gets
      403, and the detail `field` names the put, as in `puts[2]`. `querator apply` uses this call.
    requests:
      a-queue-with-a-schedule: {"puts":[{"queue":{"queue_name":"email-queue","max_attempts":5}},{"schedule":{"queue_name":"email-queue","name":"digest","every":"1h"}}]}
    result: What each put would do.
    responses:
      two-changes: {"changes":[{"result":"updated","differences":["max_attempts: 10 -> 5"]},{"result":"created"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 puts is invalid; give 1 to 50000 puts, each with one of queue, subscription, schedule and push
      - 454 internal error, try your request again
  /v1/queues.create:
    tag: queues
    summary: Creates a queue.
    description: |
      Once the call has returned 200, the queue can be used on every node. `created_at`, `updated_at` and `partitions` are
      ignored. Unless you set the retry fields, a failing item is retried at once, until it has used `max_attempts`. Without
      `dead_queue`, the first item that dies creates the dead-letter queue `NAME-dead`.
    requests:
      a-queue: {"queue_name":"email-queue","lease_timeout":"1m","expire_timeout":"24h","max_attempts":10,"requested_partitions":2,"reference":"mail@example.com"}
    errors:
      - $ref: '#/components/x-messages/newQueue'
      - '400 keep is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 keep is invalid; cannot be negative
      - 400 keep is invalid; maximum is '87600h0m0s' but '<d>' was requested
      - 400 keep is invalid; a topic keeps its items for at least '1m'
      - 400 flow is invalid; a topic has no flow control, set it on the queues that subscribe
      - 400 strict_order is invalid; a topic's items do not fail, set it on the queues that subscribe
      - 400 dead_queue is invalid; '<q>' is a topic
      - $ref: '#/components/x-messages/failureHandlers'
      - 400 paused is invalid; change it with queue.pause or queue.resume
      - 400 push is invalid; change it with push.put or push.delete
  /v1/queues.update:
    tag: queues
    summary: Changes a queue.
    description: |
      The call changes only the settings that it names, unless it has `if_updated_at`. An empty text or 0 clears a setting, but
      leaves `lease_timeout`, `expire_timeout` and `requested_partitions` as they are. `created_at`, `updated_at`, `partitions` and
      `namespace` are ignored, so you can send back a response of queues.info. The number of partitions can change while the queue
      is in use; a partition is removed only after it has been drained.
    requests:
      four-partitions: {"queue_name":"email-queue","requested_partitions":4}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 queue has changed; read '<n>' again, and repeat your change
      - "400 topic is invalid; '<q>' is not a topic, and an existing queue cannot become one: delete it and create it again, or use another name"
      - "400 partitions is invalid; a subscription of '<q>' is behind, and could get a group's items out of order: pause the producers, and repeat the change when it has caught up"
      - '400 keep is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 keep is invalid; cannot be negative
      - 400 keep is invalid; maximum is '87600h0m0s' but '<d>' was requested
      - 400 keep is invalid; a topic keeps its items for at least '1m'
      - 400 flow is invalid; a topic has no flow control, set it on the queues that subscribe
      - 400 strict_order is invalid; a topic's items do not fail, set it on the queues that subscribe
      - 400 dead_queue is invalid; '<q>' is a topic
      - $ref: '#/components/x-messages/failureHandlers'
      - 400 keep is invalid; delete the subscriptions of the queue first
      - 400 queue name is invalid; cannot be greater than '512' characters
      - 400 queue name is invalid; queue name cannot be empty
      - 400 queue name is invalid; '<n>' cannot contain whitespace
      - 400 queue name is invalid; '<n>' cannot contain '~' character
      - 400 queue name is invalid; cannot contain a NUL character
      - 400 lease timeout is invalid; cannot be greater than '15' characters
      - 400 expire timeout is invalid; cannot be greater than '15' characters
      - '400 expire timeout is invalid; <go text> - expected format: 60m, 2h or 24h'
      - '400 lease timeout is invalid; <go text> - expected format: 8m, 15m or 1h'
      - 400 queue does not exist; no such queue named '<n>'
      - 400 dead queue is invalid; cannot be greater than '500' characters
      - 400 dead queue is invalid; '<d>' cannot contain whitespace
      - 400 dead queue is invalid; '<d>' cannot contain '~' character
      - 400 dead queue is invalid; cannot contain a NUL character
      - 400 dead queue is invalid; cannot contain control and format characters, which nobody sees, found <U+xxxx>
      - 400 dead_queue cannot reference itself
      - 400 dead_queue does not exist; '<d>' was not found, create it first
      - 400 dead_queue is invalid; '<d>' already has its own dead_queue configured
      - '400 retry delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 retry delay is invalid; cannot be negative
      - 400 retry delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - '400 retry delay max is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 retry delay max is invalid; cannot be negative
      - 400 retry delay max is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 retry factor is invalid; must be between 1 and 1000
      - 400 retry delay max is invalid; cannot be less than the retry delay
      - '400 patience is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 patience is invalid; cannot be negative
      - 400 patience is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 patience is invalid; cannot be less than '1ms'
      - 400 flow is invalid; max_leased cannot be negative
      - 400 flow is invalid; rate must be between 0.0001 and 1000000 items a second
      - 400 flow is invalid; burst cannot be negative
      - 400 flow is invalid; burst needs a rate
      - 400 flow is invalid; group_batch must be between 1 and 1000
      - 400 tenants is invalid; at most 1000 can be listed, and one without a name stands for all others
      - 400 tenant is invalid; cannot contain a NUL character
      - 400 tenant is invalid; cannot be greater than '500' characters
      - 400 tenant '<t>' is invalid; weight must be between 0.001 and 1000
      - 400 tenant '<t>' is invalid; max_leased cannot be negative
      - 400 tenant '<t>' is invalid; rate must be between 0.0001 and 1000000 items a second
      - 400 tenant '<t>' is invalid; burst cannot be negative
      - 400 tenant '<t>' is invalid; burst needs a rate
      - 400 tenants is invalid; '<t>' is listed twice
      - $ref: '#/components/x-messages/queueOptions'
      - 400 reference field is invalid; cannot be greater than '2000' characters
      - 400 reference is invalid; cannot contain a NUL character
      - 400 max attempts is invalid; cannot be greater than 65536
      - 400 max attempts is invalid; cannot be negative number
      - 400 partitions is invalid; cannot be less than 1
      - 400 partitions is invalid; cannot be greater than <n>
      - 400 lease timeout is invalid; cannot be negative
      - 400 expire timeout is invalid; cannot be negative
      - 400 lease timeout is too long; <l> cannot be greater than the expire timeout <e>
      - 400 paused is invalid; change it with queue.pause or queue.resume
      - 400 push is invalid; change it with push.put or push.delete
      - 400 partitions is invalid; there are too many partitions
      - 400 partitions is invalid; every storage has the affinity 0, raise one with storage/backends.update
      - 453 service is shutting down
      - 454 internal error, try your request again
      - 454 partition not available; partition '<p>' is failing, retry again
  /v1/queues.list:
    tag: queues
    summary: Lists the queues of a namespace by name.
    requests:
      the-second-page: {"pivot":"email-queue","limit":100}
    result: The queues, starting at the pivot.
    responses:
      one-queue: {"items":[{"queue_name":"email-queue","created_at":"2036-03-01T08:00:00.000123Z","updated_at":"2036-03-01T08:00:00.000123Z","lease_timeout":"1m0s","expire_timeout":"24h0m0s","requested_partitions":1,"partitions":[{}],"namespace":"_system"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 limit is invalid; limit cannot be negative
      - 400 limit is invalid; cannot be greater than 65536
      - 400 pivot is invalid; '<p>' cannot contain '~' character
      - 454 internal error, try your request again
  /v1/queues.overview:
    tag: queues
    summary: Returns the dashboard's statistics for each queue and for all queues together.
    description: |
      The data comes from the memory of all nodes, so the cost does not depend on the number of items. The call does not wait
      for a node that is not responding: that node's data is left out, and `missing_nodes` names it.
    requests:
      busiest: {"sort":"out","limit":8}
      paused-mail: {"filter":"mail ~paused"}
    result: |
      A queue can have these notices. `not_served`: some partitions are unavailable. `no_consumer`: items have waited for
      a minute without a lease call. `stuck`: there are consumers and items, but nothing was completed for five minutes.
      `failing`: in the last minute, at least ten attempts failed, and more failed than succeeded. `late`: the first item
      has waited for ten lease timeouts, and for at least five minutes. `growing`: the number of waiting items rose in
      each of the last five minutes. `retrying`: more items are retrying than were completed in the last minute.
      `held_back`: replaces `late` and `growing` if limits or groups are the cause. A
      dead-letter queue only gets `not_served` and `paused`.
    responses:
      one-queue: {"items":[{"queue_name":"email-queue","waiting":61,"leased":24,"scheduled":1204,"oldest_seconds":2.104,"in_rate":12.5,"out_rate":12.1,"consumers":5,"dead_queue":"email-dead","dead":19,"partitions":3}],"all":{"waiting":61,"leased":24,"scheduled":1204,"oldest_seconds":2.104,"in_rate":12.5,"out_rate":12.1,"consumers":5,"dead":19,"partitions":4},"queues":2,"matching":1}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 limit is invalid; limit cannot be negative
      - 400 limit is invalid; cannot be greater than 65536
      - 400 pivot is invalid; '<p>' cannot contain '~' character
      - 400 sort is invalid; must be one of <list>
      - 400 filter is invalid; after '~' must come one of <list>
      - 454 internal error, try your request again
  /v1/queues.info:
    tag: queues
    summary: Returns the definition of a queue.
    requests:
      a-queue: {"queue_name":"email-queue"}
    result: The current definition.
    responses:
      two-partitions: {"queue_name":"email-queue","created_at":"2036-03-01T08:00:00.000123Z","updated_at":"2036-03-01T08:00:00.000123Z","dead_queue":"email-dead","reference":"mail@example.com","lease_timeout":"1m0s","expire_timeout":"24h0m0s","max_attempts":10,"requested_partitions":2,"partitions":[{},{"partition":1}],"namespace":"_system"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 454 internal error, try your request again
  /v1/queues.delete:
    tag: queues
    summary: Deletes a queue. One that is in use needs `force`.
    description: |
      Without `force`, the call refuses to delete a queue that has items, schedules or kept events, or is another queue's
      dead-letter queue. It never deletes an item that arrives at the same time. With `force`, it deletes the queue with everything
      in it. Calls that are waiting on the queue get 453. The queue's dead letters stay, but those that are parts of a join count as
      failed from then on, even with `require_success`.
    requests:
      a-queue: {"queue_name":"email-queue"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 queue name is invalid; cannot be greater than '512' characters
      - 400 queue name is invalid; queue name cannot be empty
      - 400 queue name is invalid; '<n>' cannot contain whitespace
      - 400 queue name is invalid; '<n>' cannot contain '~' character
      - 400 queue name is invalid; cannot contain a NUL character
      - 400 queue does not exist; no such queue named '<n>'
      - 400 queue cannot be deleted; '<n>' is not empty, use force
      - 400 queue cannot be deleted; '<n>' is the dead queue of '<q>', use force
      - 453 service is shutting down
      - 454 internal error, try your request again
  /v1/storage/items.list:
    tag: storage
    summary: Lists the waiting and leased items of a partition by id.
    description: The pivot can be any KSUID. A negative limit returns an empty list.
    requests:
      first-page: {"queue_name":"email-queue","partition":0,"limit":10}
    result: The items, starting at the pivot.
    responses:
      leased-and-queued: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","is_leased":true,"lease_deadline":"2036-03-01T08:01:00.123456Z","expire_deadline":"2036-03-02T08:00:00.123456Z","created_at":"2036-03-01T08:00:00.123456Z","attempts":1,"reference":"user-123","kind":"welcome-email","payload":"e30="},{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMc","source_id":"38j2WTwJsQKcKBGiDlBIgMHJnMa","lease_deadline":"0001-01-01T00:00:00Z","expire_deadline":"2036-03-02T08:00:00.123456Z","created_at":"2036-03-01T08:00:00.123456Z"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 tenant is invalid; cannot contain a NUL character
      - 400 tenant is invalid; cannot be greater than '500' characters
      - 400 group is invalid; cannot contain a NUL character
      - 400 group is invalid; cannot be greater than '500' characters
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/storage/scheduled.list:
    tag: storage
    summary: Lists the scheduled items of a partition by id.
    description: Works like items.list. Each item has its `enqueue_at`.
    requests:
      first-page: {"queue_name":"email-queue","partition":0,"limit":10}
    result: The items, starting at the pivot.
    responses:
      one-item: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","lease_deadline":"0001-01-01T00:00:00Z","expire_deadline":"2036-03-03T08:00:00Z","created_at":"2036-03-01T08:00:00.123456Z","enqueue_at":"2036-03-02T08:00:00Z","kind":"reminder"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 tenant is invalid; cannot contain a NUL character
      - 400 tenant is invalid; cannot be greater than '500' characters
      - 400 group is invalid; cannot contain a NUL character
      - 400 group is invalid; cannot be greater than '500' characters
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
  /v1/storage/items.import:
    tag: storage
    summary: Imports items with their attempts, leases and deadlines.
    description: |
      `id`, `created_at`, `updated_at` and `dead_deadline` are ignored. The server assigns new ids, and the
      response has one entry for each item, in order. An item whose `source_id` is already in the partition is skipped, and
      its entry keeps the id from the request. A leased item with a `lease_deadline` in the future stays leased until then.
      Any other item waits for its `enqueue_at`. Without `expire_deadline`, an item expires after the queue's `expire_timeout`.
    requests:
      one-item: {"queue_name":"email-queue","partition":0,"items":[{"source_id":"legacy-17","attempts":2,"max_attempts":10,"reference":"user-123","encoding":"json","kind":"welcome-email","payload":"e30="}]}
    result: One entry for each item in the request.
    responses:
      one-item: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","source_id":"legacy-17","lease_deadline":"0001-01-01T00:00:00Z","expire_deadline":"2036-03-02T08:00:00.123456Z","created_at":"2036-03-01T08:00:00.123456Z","attempts":2,"max_attempts":10,"reference":"user-123","encoding":"json","kind":"welcome-email","payload":"e30="}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 item is invalid; give the payload in either 'json' or '<field>'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 items is invalid; cannot be empty
      - 400 kind is invalid; cannot contain a NUL character
      - 400 reference is invalid; cannot contain a NUL character
      - 400 encoding is invalid; cannot contain a NUL character
      - 400 source_id is invalid; cannot contain a NUL character
      - 400 headers is invalid; names have 1 to 64 characters of a-z, 0-9 and '-', not '<name>'
      - 400 headers is invalid; cannot contain a NUL character
      - 400 headers is invalid; cannot be greater than '4096' bytes
      - 400 priority is invalid; must be between 1 and 5
      - '400 tenant is invalid; cannot contain a NUL character'
      - '400 tenant is invalid; cannot be greater than ''500'' characters'
      - '400 group is invalid; cannot contain a NUL character'
      - '400 group is invalid; cannot be greater than ''500'' characters'
      - 400 unique_key is invalid; cannot contain a NUL character
      - 400 unique_key is invalid; cannot be greater than '500' characters
      - $ref: '#/components/x-messages/itemAttributes'
      - '400 is_leased is invalid; an item of a group must wait for its turn, import it without a lease'
      - '400 partition is invalid; the tenant or group of item <i> lies in partition <p>, import it there or use queue.produce'
      - 400 lease_deadline is invalid; not within the years 1 to 9999
      - 400 expire_deadline is invalid; not within the years 1 to 9999
      - 454 namespace quota exceeded; '<n>' allows <limit> items, try again later
      - 400 request is invalid; the storage refuses its data
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
  /v1/storage/items.delete:
    tag: storage
    summary: Deletes items by id, whether or not they are leased.
    description: |
      The items can be in any partitions. You can also pass the id
      that an item had when it was produced. The node then searches for the item for up to 10 seconds. An unknown id is not
      an error, and is listed in `not_found`. The kept record of a job that has ended is deleted too, unless you set `skip_ended`.
    requests:
      one-item: {"queue_name":"email-queue","partition":0,"ids":["38j2WTwJsQKcKBGiDlBIgMHJnMb"]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; cannot be empty
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 454 request timeout; the request was not finished in time, try again
      - 454 request timeout; there are too many items to search for one that has moved, ask storage/items.find for its present id
      - $ref: '#/components/x-messages/partition'
  /v1/storage/items.run:
    tag: storage
    summary: Runs retrying or scheduled items now, or moves items to another time.
    description: |
      Each item is treated as if its back-off or delay had just ended. It goes to the back of the queue with a new id, and
      keeps its attempts and its error. A retrying item of a group keeps its id and stays first in its group. With `delay` or
      `enqueue_at`, waiting and delayed items are moved to that time instead. Without them, the call also ends a sleep, and a job that
      waits for a signal continues as if its wait had timed out.
    requests:
      one-item: {"queue_name":"email-queue","partition":0,"ids":["38j2WTwJsQKcKBGiDlBIgMHJnMb"]}
    result: The ids that were skipped.
    responses:
      skipped: {"skipped":["38j2WTwJsQKcKBGiDlBIgMHJnMb"]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 ids is invalid; must have 1 to 1000 ids
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - 454 request timeout; the request was not finished in time, try again
      - $ref: '#/components/x-messages/partition'
      - 400 delay is invalid; give either 'delay' or 'enqueue_at'
      - '400 delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 delay is invalid; cannot be negative
      - 400 delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 enqueue_at is invalid; not within the years 1 to 9999
      - 454 request timeout; there are too many items to search for one that has moved, ask storage/items.find for its present id
  /v1/storage/items.find:
    tag: storage
    summary: Finds an item by its current id, its first id or its alias.
    description: |
      An item gets a new id when it is retried, when its lease expires, when its scheduled time comes and when it is
      dead-lettered. Its first id always finds it, even in the dead-letter queue. An item whose id never changed is found at
      once, and so is any item of a queue with `keep`. Otherwise the node scans the queue.
    requests:
      an-item: {"queue_name":"email-queue","id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    result: The item.
    responses:
      retried: {"partition":2,"state":"waiting","item":{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMc","lease_deadline":"0001-01-01T00:00:00Z","expire_deadline":"2036-03-02T08:00:00Z","created_at":"2036-03-01T08:00:00Z","attempts":1,"kind":"welcome-email","payload":"e30=","origin":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 after_outbox is invalid; it needs 'alias', because an outbox row has no id yet
      - 454 the job may still be in an outbox; <text>, see `querator doctor`
      - $ref: '#/components/x-messages/queueName'
      - '400 invalid storage id; ''<id>'': <ksuid text>'
      - '400 request timeout is invalid; <go text> - expected format: 900ms, 5m or 15m'
      - 400 request timeout is invalid; maximum timeout is '15m' but '<d>' was requested
      - 400 request timeout is invalid; minimum timeout is '10ms' but '<d>' was requested
      - 400 invalid storage id; '<id>' does not exist
      - 454 request timeout; there are too many items to search for one that has moved, give a longer request_timeout
      - $ref: '#/components/x-messages/partition'
      - 400 alias is invalid; must be 1 to 128 visible ASCII characters
      - 400 alias is invalid; set keep on '<q>'
      - 400 alias is invalid; give either an id or an alias
      - 400 invalid alias; '<alias>' does not exist
  /v1/storage/items.search:
    tag: storage
    summary: Searches all partitions of a queue for items, without leasing them.
    description: |
      The search reads one partition after the other, in id order. A call ends after `limit` results, about 100,000 items
      read, or two seconds. A response can therefore be empty although there are matches: repeat the call until the response
      has no `next`.

      With `sort: attempts`, a single call reads the attempt counts of all items, for up to ten seconds, and applies the other filters
      to the 10,000 items with the most attempts in each partition. `incomplete` says whether these limits cut the result.

      With `state: kept`, `sort: newest` and `paged`, the search lists the items that ended last first, and `next` leads to older
      ones. The items of a `tenant` are found through an index, also by `outcome`, `newer_than` and `older_than`.
    requests:
      some: {"queue_name":"email-queue","kind":"welcome","texts":["@example.com"]}
    result: The matching items, and where to continue.
    responses:
      one: {"items":[{"item":{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","kind":"welcome-email"},"payload_bytes":29}],"searched":100000,"next":"2","figures":{"queue_name":"email-queue","waiting":2100000},"namespace":"_system"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - '400 newer_than is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 newer_than is invalid; cannot be negative
      - 400 newer_than is invalid; maximum is '87600h0m0s' but '<d>' was requested
      - 400 sort is invalid; kept items are listed in the order in which they ended
      - 400 schedule is invalid; cannot contain a NUL character
      - 400 schedule is invalid; cannot be greater than '200' bytes
      - 400 paged is invalid; it needs the state 'kept' and the sort 'newest'
      - 400 outcome is invalid; must be 'completed', 'dead' or 'cancelled', with the state 'kept'
      - $ref: '#/components/x-messages/queueName'
      - 400 state is invalid; must be one of 'waiting', 'leased', 'scheduled', 'retrying', 'delayed', 'kept', 'waiting_for_parts', 'waiting_for_signal', 'sleeping', 'cancelled'
      - 400 sort is invalid; must be 'attempts' or empty, and cannot be given with 'from'
      - 400 tenant is invalid; cannot contain a NUL character
      - 400 tenant is invalid; cannot be greater than '500' characters
      - 400 group is invalid; cannot contain a NUL character
      - 400 group is invalid; cannot be greater than '500' characters
      - 400 ancestor_tenant is invalid; cannot contain a NUL character
      - 400 ancestor_tenant is invalid; cannot be greater than '500' characters
      - 400 texts is invalid; at most 10 texts of 256 bytes each
      - '400 older_than is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 older_than is invalid; cannot be negative
      - 400 older_than is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 limit is invalid; must be 0 to 1000
      - 400 from is invalid; must be the 'next' of an earlier answer
      - $ref: '#/components/x-messages/partition'
  /v1/cluster.drain:
    tag: node
    summary: Moves all partitions of a node to the other nodes.
    description: |
      From then on, the node's `/health/ready` fails, but the node still serves the calls that reach it. It gets no partitions
      until it is undrained or restarted. `GET /cluster` shows when it has none left.
    requests:
      a-node: {"node":"a"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 last active node; start or undrain a node other than '<n>' first, or use force
      - 400 node is invalid; node cannot be empty
      - 400 node does not exist; no such node named '<n>'
      - 454 cluster has no leader; try again later
  /v1/cluster.undrain:
    tag: node
    summary: Allows a drained node to own partitions again.
    description: Does nothing if the node is not drained.
    requests:
      a-node: {"node":"a"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 node is invalid; node cannot be empty
      - 400 node does not exist; no such node named '<n>'
      - 454 cluster has no leader; try again later
  /v1/partitions.move:
    tag: storage
    summary: Starts moving a partition to another storage while it stays in use.
    description: |
      The call returns once the request is recorded. The partition's owner then does the move, which continues after a
      failover. At the end, producers and consumers see a pause of well under a second. Ids, order and leases are preserved.
      To cancel a move, name the storage that the partition is currently in. `partitions.list` shows the progress.
    requests:
      a-partition: {"queue_name":"email-queue","partition":1,"storage":"new"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 400 partition is invalid; '<p>' is not a valid partition
      - 400 storage is invalid; storage cannot be empty
      - 400 storage does not exist; no such storage named '<s>'
      - 454 internal error, try your request again
  /v1/partitions.list:
    tag: storage
    summary: Shows in which storage each partition of a queue is.
    description: The number of copied rows comes from the node that moves the partition. It is 0 if that node does not respond.
    requests:
      a-queue: {"queue_name":"email-queue"}
    result: The partitions in numeric order.
    responses:
      one-moves: {"queue_name":"email-queue","partitions":[{"storage":"old"},{"partition":1,"storage":"old","moves_to":"new","copied":250000}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - $ref: '#/components/x-messages/queueName'
      - 454 internal error, try your request again
  /v1/storages.drain:
    tag: storage
    summary: Starts moving all partitions out of a storage. They are spread over the other storages by affinity.
    description: New partitions can still be created in this storage, so first set its affinity to 0 with `storage/backends.update`.
    requests:
      a-storage: {"storage":"old"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 storage is invalid; storage cannot be empty
      - 400 storage is invalid; no other storage takes new partitions
      - 400 storage does not exist; no such storage named '<s>'
      - 454 internal error, try your request again
  /v1/queues.rebalance:
    tag: storage
    summary: Starts moving partitions of all queues, so that each storage has the share that its affinity gives it.
    description: |
      The call returns once the moves are recorded. They work like those of `partitions.move`, and continue after a failover.
      `storage/backends.list` shows the moves beforehand, and their progress. If the call fails, repeat it.
    requests:
      all: {}
    result: How many moves the call has started.
    responses:
      two-moves: {"queues_changed":1,"partitions_created":2,"partitions_draining":2}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 rebalance is refused; no storage backend can take partitions, raise an affinity with storage/backends.update
      - 454 internal error, try your request again
  /v1/storage/backends.list:
    tag: storage
    summary: Lists the storages with their affinities, their partitions, and the moves that a rebalance would start.
    description: The counts come from the memory of the partitions' owners, so the call does not wait for a database.
    requests:
      all: {}
    result: The storages.
    responses:
      one: {"backends":[{"backend":"old","affinity":1,"configured":true,"partitions":[{"queue_name":"email-queue","partition":0,"state":"available","unleased":3,"leased":1,"scheduled":0,"failures":0}],"pending":{}}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 454 internal error, try your request again
  /v1/storage/backends.update:
    tag: storage
    summary: Saves a storage's affinity for all nodes.
    description: |
      The saved affinity overrides the setting, also after a restart. It applies to new partitions, `storages.drain` and
      `queues.rebalance`. The call itself moves nothing.
    requests:
      double: {"backend":"new","affinity":2}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 backend is invalid; cannot be empty
      - 400 backend is invalid; '<b>' is not a known storage backend
      - 400 affinity is invalid; affinity cannot be negative, got <a>
      - 400 affinity is invalid; affinity must be a number from 0 to 1000, got <a>
      - 454 internal error, try your request again
  /v1/outboxes.list:
    tag: node
    summary: Shows how many rows wait in each outbox table, and why some of them cannot go to their queues.
    description: |
      The numbers come from the memory of the node that drains the table, so the call does not wait for the database.
    requests:
      all: {}
    result: The outboxes.
    responses:
      one: {"items":[{"name":"default","node":"node-1","waiting":12,"oldest_seconds":41.5,"held":[{"queue_name":"mail","reason":"paused","rows":12}],"table":"querator_outbox"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
  /v1/namespaces.create:
    tag: access
    summary: Creates a namespace.
    description: |
      Queues, roles, bindings and API keys can belong to a namespace. Queue names are still unique across all namespaces.
    requests:
      shop: {"name":"shop","description":"the web shop","api_key_tag":"shop"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 namespace name is invalid; cannot be greater than '256' characters
      - 400 namespace name is invalid; cannot be empty
      - 400 namespace name is invalid; '<n>' cannot contain whitespace
      - 400 namespace name is invalid; '<n>' cannot contain '~' character
      - 400 namespace name is invalid; cannot contain a NUL character
      - 400 namespace name is invalid; '<n>' cannot contain ':' character
      - 400 api_key_tag is invalid; cannot be greater than 16 characters
      - 400 api_key_tag is invalid; must be lowercase alphanumeric only
      - 400 quota is invalid; cannot be negative
      - 400 description is invalid; cannot contain a NUL character
      - 403 access denied
      - 400 namespace name is reserved; '<n>' names starting with '_' are reserved
      - 400 namespace already exists; '<n>' already exists
      - 400 namespace cannot be created; there are too many
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/namespaces.update:
    tag: access
    summary: Replaces the description and the tag of a namespace, and its quota if the request has one.
    requests:
      another-description: {"name":"shop","description":"the old web shop"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 namespace name is invalid; cannot be greater than '256' characters
      - 400 namespace name is invalid; cannot be empty
      - 400 namespace name is invalid; '<n>' cannot contain whitespace
      - 400 namespace name is invalid; '<n>' cannot contain '~' character
      - 400 namespace name is invalid; cannot contain a NUL character
      - 400 namespace name is invalid; '<n>' cannot contain ':' character
      - 400 api_key_tag is invalid; cannot be greater than 16 characters
      - 400 api_key_tag is invalid; must be lowercase alphanumeric only
      - 400 quota is invalid; cannot be negative
      - 400 description is invalid; cannot contain a NUL character
      - 403 access denied
      - 400 namespace name is reserved; '<n>' names starting with '_' are reserved
      - 453 namespace does not exist; '<n>' was not found
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/namespaces.list:
    tag: access
    summary: Lists namespaces by name.
    description: |
      If API keys are required, the list includes `_system`, the namespace of every queue that was created without one.
    requests:
      the-second-page: {"pivot":"shop","limit":100}
    result: The namespaces, starting at the pivot.
    responses:
      one-namespace: {"items":[{"name":"shop","description":"the web shop","created_at":"2036-03-01T08:00:00.000123Z","api_key_tag":"shop"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 403 access denied
      - 454 internal error, try your request again
  /v1/namespaces.delete:
    tag: access
    summary: Deletes a namespace that has no bindings, roles or queues, together with the API keys that are scoped to it.
    requests:
      shop: {"name":"shop"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 namespace name is invalid; cannot be greater than '256' characters
      - 400 namespace name is invalid; cannot be empty
      - 400 namespace name is invalid; '<n>' cannot contain whitespace
      - 400 namespace name is invalid; '<n>' cannot contain '~' character
      - 400 namespace name is invalid; cannot contain a NUL character
      - 400 namespace name is invalid; '<n>' cannot contain ':' character
      - 403 access denied
      - 400 namespace name is reserved; '<n>' names starting with '_' are reserved
      - 400 namespace has role bindings; '<n>' has role bindings, delete role bindings first
      - 400 namespace has roles; '<n>' has roles, delete roles first
      - 400 namespace has queues; '<n>' has queues, delete queues first
      - 453 namespace does not exist; '<n>' was not found
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/users.create:
    tag: access
    summary: Creates a user. A user has no permissions until a role is bound to that user.
    requests:
      ada: {"username":"ada","email":"ada@example.com"}
    result: The id of the user.
    responses:
      ada: {"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 username is invalid; cannot be greater than '128' characters
      - 400 username is invalid; cannot be empty
      - 400 email is invalid; cannot be greater than '256' characters
      - 400 external_id is invalid; cannot be greater than '256' characters
      - 400 username is invalid; cannot contain a NUL character
      - 400 email is invalid; cannot contain a NUL character
      - 400 external_id is invalid; cannot contain a NUL character
      - 403 access denied
      - 400 username is already taken; '<u>' is already taken
      - 400 user cannot be created; there are too many
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/users.list:
    tag: access
    summary: Lists users by id.
    requests:
      the-second-page: {"limit":100,"pivot":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    result: The users, starting at the pivot.
    responses:
      one-user: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","username":"ada","email":"ada@example.com","created_at":"2036-03-01T08:00:00.000123Z","updated_at":"2036-03-01T08:00:00.000123Z"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 403 access denied
      - 454 internal error, try your request again
  /v1/users.delete:
    tag: access
    summary: Deletes a user, with that user's API keys and bindings.
    description: For the user `anonymous`, only the bindings are deleted.
    requests:
      ada: {"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 last admin key; create another key with all permissions first, or use force
      - 403 access denied
      - 453 user does not exist; '<id>' was not found
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/apikeys.create:
    tag: access
    summary: Creates an API key.
    description: |
      The response is the only place where the key is ever shown. A key with `permissions` and no user has its own
      permissions. The new key cannot have more permissions than the key that makes the call.
    requests:
      for-a-producer: {"name":"shop","queues":["orders-*"],"permissions":["queue.produce"],"expires_in":"2160h"}
    result: The key.
    responses:
      for-a-producer: {"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","key":"qtr-live-4fJq0v7Kx2Tn9bRzLwYc1mGdEs8uHpAo3iXkVtNe6Wy","prefix":"qtr-live-4fJq0v7K"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 user_id is invalid; cannot be empty
      - 400 name is invalid; cannot be greater than '128' characters
      - 400 key_tag is invalid; cannot be greater than 16 characters
      - 400 key_tag is invalid; must be lowercase alphanumeric only
      - 400 name is invalid; cannot contain a NUL character
      - 400 namespace_scope is invalid; cannot contain a NUL character
      - 400 queues is invalid; cannot be more than 100
      - 400 <field> is invalid; an empty value would select everything, so give a value or leave the field out
      - 400 queues is invalid; '<q>' matches no queue name
      - 400 permission is invalid; '<p>' is not a recognized permission
      - '400 expires_in is invalid; <go text> - expected format: 24h or 720h'
      - 400 expires_in is invalid; must be greater than zero
      - 400 expires_in is invalid; expires_at is given, too
      - 400 expires_at is invalid; not within the years 1 to 9999
      - 403 access denied
      - 453 user does not exist; '<id>' was not found
      - 400 api key cannot be created; there are too many
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/apikeys.list:
    tag: access
    summary: Lists API keys by id, without their secrets.
    requests:
      of-a-user: {"user_id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","limit":100}
    result: The keys, starting at the pivot.
    responses:
      one-key: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMc","user_id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","name":"laptop","prefix":"qtr-live-4fJq0v7K","created_at":"2036-03-01T08:00:00.000123Z"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 403 access denied
      - 454 internal error, try your request again
  /v1/apikeys.delete:
    tag: access
    summary: Deletes an API key. Once the call returns, every node rejects the key.
    requests:
      by-id: {"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 last admin key; create another key with all permissions first, or use force
      - 403 access denied
      - 401 api key does not exist
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/roles.create:
    tag: access
    summary: Creates a role in a namespace.
    description: The role cannot have more permissions than the key that makes the call.
    requests:
      clerk: {"namespace":"shop","name":"clerk","permissions":["queue.produce","queue.stats"]}
    result: The id of the role.
    responses:
      clerk: {"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 namespace is invalid; cannot be empty
      - 400 name is invalid; cannot be empty
      - 400 name is invalid; cannot be greater than '128' characters
      - 400 name is invalid; '<n>' cannot contain ':' character
      - 400 name is invalid; cannot contain a NUL character
      - 400 permission is invalid; '<p>' is not a recognized permission
      - 403 access denied
      - 400 cannot modify or delete standard role; '<n>' is a standard role
      - 453 namespace does not exist; '<n>' was not found
      - 400 role already exists; '<ns>:<n>' already exists
      - 400 role cannot be created; there are too many
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/roles.update:
    tag: access
    summary: Replaces the permissions of a role.
    requests:
      clerk: {"namespace":"shop","name":"clerk","permissions":["queue.produce"]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 namespace is invalid; cannot be empty
      - 400 name is invalid; cannot be empty
      - 400 name is invalid; cannot be greater than '128' characters
      - 400 name is invalid; '<n>' cannot contain ':' character
      - 400 name is invalid; cannot contain a NUL character
      - 400 permission is invalid; '<p>' is not a recognized permission
      - 403 access denied
      - 453 role does not exist; '<ns>:<n>' was not found
      - 400 cannot modify or delete standard role; '<n>' is a standard role
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/roles.list:
    tag: access
    summary: Lists the roles of a namespace by id. The standard roles are in `_system`.
    requests:
      of-a-namespace: {"namespace":"shop"}
    result: The roles, starting at the pivot.
    responses:
      one-role: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","namespace":"shop","name":"clerk","permissions":["queue.produce"],"created_at":"2036-03-01T08:00:00.000123Z"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 403 access denied
      - 454 internal error, try your request again
  /v1/roles.delete:
    tag: access
    summary: Deletes a role that is not bound to any user.
    requests:
      clerk: {"namespace":"shop","name":"clerk"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 403 access denied
      - 453 role does not exist; '<ns>:<n>' was not found
      - 400 cannot modify or delete standard role; '<n>' is a standard role
      - 400 role has active bindings; '<n>' has active bindings, delete bindings first
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/rolebindings.create:
    tag: access
    summary: Grants a user the permissions of a role in a namespace.
    description: |
      A binding in `_system` applies to all namespaces. The role cannot have more permissions than the key that makes the
      call.
    requests:
      ada-as-clerk: {"namespace":"shop","role_name":"clerk","user_id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    result: The id of the role.
    responses:
      ada-as-clerk: {"id":"38j2WTwJsQKcKBGiDlBIgMHJnMc"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 namespace is invalid; cannot be empty
      - 400 role_name is invalid; cannot be empty
      - 400 user_id is invalid; cannot be empty
      - 400 user_id is invalid; '<u>' cannot contain ':' character
      - 403 access denied
      - 453 role does not exist; '<ns>:<n>' was not found
      - 453 user does not exist; '<id>' was not found
      - 400 role binding already exists; binding for user '<u>' to role '<role id>' in namespace '<ns>' already exists
      - 400 role binding cannot be created; there are too many
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/rolebindings.list:
    tag: access
    summary: Lists the bindings of a namespace by id.
    requests:
      of-a-user: {"namespace":"shop","user_id_filter":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    result: The bindings, starting at the pivot.
    responses:
      one-binding: {"items":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMc","namespace":"shop","user_id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","role_id":"38j2WTwJsQKcKBGiDlBIgMHJnMd","created_at":"2036-03-01T08:00:00.000123Z"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 403 access denied
      - 454 internal error, try your request again
  /v1/rolebindings.delete:
    tag: access
    summary: Revokes a role from a user.
    requests:
      ada-as-clerk: {"namespace":"shop","role_name":"clerk","user_id":"38j2WTwJsQKcKBGiDlBIgMHJnMb"}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 400 last admin key; create another key with all permissions first, or use force
      - 400 user_id is invalid; '<u>' cannot contain ':' character
      - 403 access denied
      - 453 role does not exist; '<ns>:<n>' was not found
      - 453 role binding does not exist; '<ns>:<u>:<role id>' was not found
      - 454 internal error, try your request again
      - 453 service is shutting down
  /v1/access.overview:
    tag: access
    summary: Lists API keys, users, namespaces, roles and bindings in one call.
    description: |
      The call needs the permission `apikey.list`. Each other list is empty unless the caller also has the permission for it.
    requests:
      some: {"namespace":"shop"}
    result: The first page of each list.
    responses:
      one: {"users":[{"id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","username":"ana"}],"namespaces":[{"name":"shop"}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 403 access denied
      - 454 internal error, try your request again
  /v1/access.me:
    tag: access
    summary: Returns the caller's identity and permissions.
    description: The result takes all restrictions of the key into account. The call needs no permission.
    requests:
      me: {}
    result: The caller.
    responses:
      a-producer: {"mode":"keys","key_id":"38j2WTwJsQKcKBGiDlBIgMHJnMb","queues":["orders-*"],"grants":[{"namespace":"*","permissions":["queue.produce"]}]}
    errors:
      - $ref: '#/components/x-messages/transport'
      - 454 internal error, try your request again
paths:
  /v1/backlog/{queue_name}:
    get:
      tags: [queue]
      operationId: backlog
      summary: Returns the backlog of a queue, for autoscalers.
      description: |
        The numbers are sums over all nodes. The call waits for up to a second for a partition that is moving to another node.
        `incomplete` is present only if some partitions are unavailable or still being counted, so that some of their items are
        missing from the numbers. If no partition is available, the call returns 454.
      parameters:
        - name: queue_name
          in: path
          required: true
          description: The name of the queue, percent-encoded.
          schema: {type: string}
      responses:
        '200':
          description: Unlike other JSON responses, this one includes numbers that are 0, except for `drain_seconds`.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/QueueBacklog'}
              examples:
                busy:
                  value: {"queue_name":"email-queue","waiting":61,"leased":24,"work":85,"scheduled":1204,"due_soon":3,"oldest_seconds":2.104,"drain_seconds":38.125,"consumers":5}
            application/protobuf:
              schema: {$ref: '#/components/schemas/Protobuf'}
              x-protobuf-message: querator.QueueBacklog
  /v1/events/{queue_name}:
    post:
      tags: [push]
      operationId: event
      summary: Adds one CloudEvent to a queue.
      description: |
        Accepts an event of CloudEvents 1.0 in binary mode, or in structured mode as JSON. It needs the permission
        `queue.produce`. An event with the same `source` and `id` as one of the last 15 minutes adds nothing. Unlike the
        other calls, this one uses only standard HTTP statuses. It also accepts the API key as the parameter
        `access_token`, and answers the `OPTIONS` validation request of the CloudEvents webhook specification.
      parameters:
        - name: queue_name
          in: path
          required: true
          description: The name of the queue, percent-encoded.
          schema: {type: string}
      requestBody:
        content:
          application/cloudevents+json:
            schema: {type: object}
          '*/*':
            schema: {type: string, format: binary}
      responses:
        '202': {description: The event is stored.}
        '404': {description: The queue does not exist.}
        '413': {description: The body is larger than `http.produce-body-max`.}
        '415': {description: 'The request is a batch, is compressed, or has another event format than JSON.'}
        '503': {description: 'The event cannot be stored now. Send it again after `Retry-After`.'}
  /:
    get:
      tags: [node]
      operationId: frontPage
      summary: Serves the dashboard.
      responses:
        '200':
          description: An HTML page.
          content:
            text/html:
              schema: {type: string}
  /cluster:
    get:
      tags: [node]
      operationId: cluster
      summary: Shows the nodes and the owner of each partition, as this node knows them.
      responses:
        '200':
          description: A single node reports a cluster of one.
          content:
            application/json:
              schema: {type: object}
              examples:
                two-nodes:
                  value:
                    node: a
                    leader: b
                    generation: 1
                    moves: 3
                    feature_level: 1
                    seeds: [a, b, c]
                    missing_seeds: [c]
                    seed_failures_tolerated: 0
                    missing_partitions:
                      archive: 'is not configured, but partitions lie on it: email-queue/1'
                    health: {status: pass}
                    findings: []
                    nodes:
                      - name: a
                        state: active
                        raft_role: follower
                        incarnation: 0b8f4c1e-6c6f-4b57-9a3e-0f2f5f0e5a11
                        version: 1.0.0
                        api: 10.0.0.1:2319
                        peer: 10.0.0.1:2330
                        reachable: true
                        storage_reachable: true
                        feature_level: 1
                        partitions: 1
                        load: {processors: 2, use: 0.41, queues: [{queue_name: email-queue, use: 0.41}]}
                    failovers:
                      - node: c
                        cause: refused
                        seconds_ago: 71.9
                        seconds: 0.512
                        partitions: 2
                        not_served_yet: 0
                    partitions:
                      - queue_name: email-queue
                        partition: 0
                        storage: default
                        failing: false
                        key: ddhk5gvlydazu
                        state: serving
                        owner: a
                        epoch: 3
                        seconds_in_state: 71.4
        '503':
          description: The node is starting.
          content:
            application/json:
              schema: {type: object}
              examples:
                starting:
                  value: {state: starting}
  /health:
    get:
      tags: [node]
      operationId: health
      summary: Reports whether the databases work.
      description: |
        Needs no authentication and accepts any `Accept` header. A node with several storages reports `warn` while only some of
        them fail.
      responses:
        '200': {$ref: '#/components/responses/Health'}
        '503': {$ref: '#/components/responses/Health'}
  /health/live:
    get:
      tags: [node]
      operationId: healthLive
      summary: "Liveness probe: reports whether the process should keep running."
      description: |
        Fails when the node has been hung for five minutes, and another node has taken over its partitions. An outage of a
        database does not fail it.
      responses:
        '200': {$ref: '#/components/responses/HealthState'}
        '503': {$ref: '#/components/responses/HealthState'}
  /health/ready:
    get:
      tags: [node]
      operationId: healthReady
      summary: "Readiness probe: reports whether clients should be sent to this node."
      description: Fails while the node is starting, drained or stopping.
      responses:
        '200': {$ref: '#/components/responses/HealthState'}
        '503': {$ref: '#/components/responses/HealthState'}
  /metrics:
    get:
      tags: [node]
      operationId: metrics
      summary: Returns the node's metrics in the Prometheus text format.
      description: If the node requires keys, this needs the permission `system.metrics`, or the key in the setting `access.metrics-key`.
      responses:
        '200':
          description: The metrics, including the summary `http_handler_duration` with the labels `path` and `quantile`.
          content:
            text/plain:
              schema: {type: string}
              examples:
                two-series:
                  value: |
                    http_handler_duration{path="/v1/queue.produce",quantile="0.99"} 0.0042
                    http_handler_duration_count{path="/v1/queue.produce"} 1730
  /openapi.yaml:
    get:
      tags: [node]
      operationId: openapi
      summary: Returns this document.
      responses:
        '200':
          description: OpenAPI 3.1.
          content:
            application/yaml:
              schema: {type: string}
components:
  securitySchemes:
    ApiKey:
      type: http
      scheme: bearer
      description: An API key. A node needs none while authentication is off.
  parameters:
    Accept:
      name: Accept
      in: header
      description: The encoding of the response.
      schema:
        type: string
        default: application/json
        examples: [application/json, application/protobuf]
    TraceParent:
      name: traceparent
      in: header
      description: |
        The trace of the request, in W3C Trace Context format. It is copied to items that have no `traceparent` header, so that
        their consumers can continue the trace. A malformed value is ignored.
      schema:
        type: string
        examples: [00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01]
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: The same as the field `idempotency_key`. If both are given, they must be equal.
      x-max-bytes: 256
      schema: {type: string}
  responses:
    Done:
      description: Success.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Reply'}
          examples:
            done:
              value: {"code":200}
        application/protobuf:
          schema: {$ref: '#/components/schemas/Protobuf'}
          x-protobuf-message: querator.Reply
    Error:
      description: |
        An error, whose `code` equals the HTTP status. It is in Protobuf if a successful response would have been.

        * 400: The request is invalid, or refers to something that does not exist or is in the wrong state.
        * 401: The API key is malformed, unknown or expired.
        * 403: The caller lacks the permission in `details.permission`, a browser sent the request for a page of another
          site, or the request used a host name that the node does not accept.
        * 453: A namespace does not exist, or the queue or the service is shutting down. A node that is leaving a running
          cluster returns 454 instead.
        * 454: The client can send the same request again. `details.outcome` is `not-executed`, or `unknown` if the request
          may have taken effect.
        * 455: The body cannot be decoded, or its `Content-Type`, `Content-Encoding` or `Accept` is not supported.
        * 500: This is a bug in the server. The cause is only in the server's log.
        * 501: The path is unknown.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Reply'}
          examples:
            unknown-queue:
              value: {"code": 400, "code_text": "Bad Request", "message": "queue does not exist; no such queue named 'email'", "details": {"reason": "no-queue"}}
            not-leased:
              value: {"code": 400, "code_text": "Bad Request", "message": "item(s) cannot be completed; '38j2WTwJsQKcKBGiDlBIgMHJnMb' is not marked as leased", "details": {"reason": "not-leased", "ids": "38j2WTwJsQKcKBGiDlBIgMHJnMb"}}
            no-key:
              value: {"code": 401, "code_text": "Unauthorized", "message": "api key is invalid", "details": {"reason": "malformed-key"}}
            no-permission:
              value: {"code": 403, "code_text": "Forbidden", "message": "access denied", "details": {"reason": "no-permission", "permission": "queue.lease", "caller": "anonymous"}}
            another-site:
              value: {"code": 403, "code_text": "Forbidden", "message": "access denied; the request comes from another site", "details": {"reason": "foreign-site"}}
            another-name:
              value: {"code": 403, "code_text": "Forbidden", "message": "access denied; 'evil.example' is not a name of this node, see access.hosts", "details": {"reason": "foreign-host"}}
            queue-shutting-down:
              value: {"code": 453, "code_text": "Request Failed", "message": "queue is shutting down"}
            no-namespace:
              value: {"code": 453, "code_text": "Request Failed", "message": "namespace does not exist; 'eu' was not found"}
            nothing-there:
              value: {"code": 454, "code_text": "Retry Request", "message": "request timeout; no items are in the queue, try again", "details": {"outcome": "not-executed"}}
            leaving:
              value: {"code": 454, "code_text": "Retry Request", "message": "service is shutting down", "details": {"outcome": "not-executed"}}
            overloaded:
              value: {"code": 454, "code_text": "Retry Request", "message": "queue is overloaded; try again later", "details": {"outcome": "not-executed"}}
            unknown-field:
              value: {"code": 455, "code_text": "Client Content Error", "message": "proto: (line 1:2): unknown field \"queue\""}
            always:
              value: {"code": 500, "code_text": "Internal Service Error", "message": "Internal Error"}
            unknown-path:
              value: {"code": 501, "code_text": "Not Implemented", "message": "no such method; /v1/queue.peek"}
    Health:
      description: The health of the databases. The HTTP status is 200 unless `status` is `fail`.
      content:
        application/health+json:
          schema: {$ref: '#/components/schemas/Health'}
          examples:
            works:
              value: {"status":"pass","version":"1.0.0","checks":{"queues:storage":[{"componentType":"datastore","status":"pass","time":"2036-03-01T08:00:00.123Z"}]}}
    HealthState:
      description: 200 with `pass`, or 503 with `fail`.
      content:
        application/health+json:
          schema: {$ref: '#/components/schemas/HealthState'}
          examples:
            serving:
              value: {"status":"pass"}
            starting:
              value: {"status":"fail","output":"starting"}
  x-messages:
    transport:
      - 400 http method '<M>' not allowed; only POST
      - 455 Accept header '<v>' is invalid format or unrecognized content type, only [application/json,application/protobuf] are supported by this method
      - 403 access denied; '<host>' is not a name of this node, see access.hosts
      - 403 access denied; the request comes from another site
      - 401 invalid authorization header format
      - 401 api key is invalid
      - 401 api key does not exist
      - 401 api key has expired
      - 501 no such method; <path>
      - 400 request body exceeds <limit> limit
      - 455 Content-Encoding header '<v>' is not supported; send the body uncompressed, without this header
      - 455 Content-Type header '<v>' is invalid format or unrecognized content type
      - '455 proto: <what>'
      - 400 http request is invalid; <what>
      - 400 <field> cannot be used; a node of the cluster is too old
      - 454 service is starting; try again later
      - 453 service is shutting down
      - 454 queue is overloaded; try again later
      - 403 access denied
      - 500 Internal Error
    newItem:
      - 400 item is invalid; give the payload in either 'json' or '<field>'
      - 400 item is invalid; give the payload in either 'bytes' or 'utf8'
      - 400 kind is invalid; cannot contain a NUL character
      - 400 reference is invalid; cannot contain a NUL character
      - 400 encoding is invalid; cannot contain a NUL character
      - 400 enqueue_at is invalid; not within the years 1 to 9999
      - 400 headers is invalid; names have 1 to 64 characters of a-z, 0-9 and '-', not '<name>'
      - 400 headers is invalid; cannot contain a NUL character
      - 400 headers is invalid; cannot be greater than '4096' bytes
      - 400 delay is invalid; give either 'delay' or 'enqueue_at'
      - '400 delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 delay is invalid; cannot be negative
      - 400 delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 priority is invalid; must be between 1 and 5
      - '400 tenant is invalid; cannot contain a NUL character'
      - '400 tenant is invalid; cannot be greater than ''500'' characters'
      - '400 group is invalid; cannot contain a NUL character'
      - '400 group is invalid; cannot be greater than ''500'' characters'
      - 400 unique_key is invalid; cannot contain a NUL character
      - 400 unique_key is invalid; cannot be greater than '500' characters
      - 400 unique_scope is invalid; must be 'group' or 'partition'
      - 400 unique_scope is invalid; 'partition' needs a unique_key and a duration in 'unique', and no 'replace'
      - $ref: '#/components/x-messages/itemAttributes'
      - '400 max_delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 max_delay is invalid; cannot be negative
      - 400 max_delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - '400 max_delay is invalid; cannot be less than ''1ms'''
      - '400 max_delay is invalid; give it together with ''replace'''
      - '400 group is invalid; ''unique'' and ''replace'' need one, which says what items are the same'
      - '400 unique is invalid; a time must be between ''1ms'' and ''24h'''
      - '400 unique is invalid; <go text> - expected format: waiting, done, 10m or 24h'
      - 400 headers is invalid; 'push-url' must be below <url or prefixes>
      - 400 headers is invalid; 'push-keys' must be one or two labels of 1 to 32 characters of a-z and 0-9, such as '2 1'
      - 400 tenant is invalid; a queue that pushes to prefixes needs one
    itemAttributes:
      - 400 trace_header is invalid; cannot contain the character <c>
      - 400 trace_header is invalid; cannot be greater than '4096' bytes
      - 400 deduplication_id is invalid; cannot contain the character <c>
      - 400 deduplication_id is invalid; cannot be greater than '500' characters
      - 400 attributes is invalid; an item can have 10 attributes but received <n>
      - 400 attributes is invalid; cannot be greater than '1048576' bytes
      - 400 attributes is invalid; each name may occur only once
      - 400 attributes is invalid; cannot contain the character <c>
      - 400 attributes is invalid; a name has 1 to 256 characters
      - 400 attributes is invalid; the type of '<name>' must be String, Number or Binary, with an optional '.label', and have at most 256 characters
      - 400 attributes is invalid; '<name>' must have a value in '<field>', and no other
      - 400 attributes is invalid; the text of '<name>' must be a decimal number
    queueOptions:
      - 400 tags is invalid; a queue can have 50 tags but received <n>
      - 400 tags is invalid; cannot contain a NUL character
      - 400 tags is invalid; a key has 1 to 128 characters, and a value at most 256
      - 400 sqs is invalid; cannot contain a NUL character
      - 400 sqs is invalid; cannot be greater than '65536' bytes
      - 400 strict_order is invalid; an SQS queue, or another queue with drop_expired, cannot have it
      - 400 max attempts is invalid; an SQS queue would delete its failing items, so name a dead_queue or send 0
    failureHandlers:
      - 400 failure_handlers is invalid; each entry needs the kind of the jobs that it handles
      - 400 failure_handlers is invalid; the kind '<kind>' may occur only once
      - 400 failure_handlers is invalid; the handler for '<kind>' needs a kind of its own
      - 400 failure_handlers is invalid; a queue cannot have more than '200'
      - 400 failure_handlers is invalid; a topic's items do not fail, set it on the queues that subscribe
      - 400 failure_handlers is invalid; set keep on the queue too, such as '24h'
      - 400 failure_handlers is invalid; a pushed queue cannot have them, consume its dead-letter queue instead
      - 400 failure_handlers.kind is invalid; cannot be greater than '500' bytes
      - 400 failure_handlers.handler is invalid; cannot be greater than '512' bytes
      - 400 keep is invalid; remove the failure_handlers of the queue first
    newQueue:
      - $ref: '#/components/x-messages/transport'
      - 400 queue name is invalid; cannot be greater than '512' characters
      - 400 queue name is invalid; queue name cannot be empty
      - 400 queue name is invalid; '<n>' cannot contain whitespace
      - 400 queue name is invalid; '<n>' cannot contain '~' character
      - 400 queue name is invalid; cannot contain a NUL character
      - 400 lease timeout is invalid; cannot be greater than '15' characters
      - 400 expire timeout is invalid; cannot be greater than '15' characters
      - '400 expire timeout is invalid; <go text> - expected format: 60m, 2h or 24h'
      - '400 lease timeout is invalid; <go text> - expected format: 8m, 15m or 1h'
      - 400 namespace name is invalid; cannot be greater than '256' characters
      - 400 namespace name is invalid; cannot be empty
      - 400 namespace name is invalid; '<n>' cannot contain whitespace
      - 400 namespace name is invalid; '<n>' cannot contain '~' character
      - 400 namespace name is invalid; cannot contain a NUL character
      - 400 namespace name is invalid; '<n>' cannot contain ':' character
      - 453 namespace does not exist; '<n>' was not found
      - 400 invalid queue; '<n>' already exists
      - 400 queue name is invalid; cannot contain control and format characters, which nobody sees, found <U+xxxx>
      - 400 dead queue is invalid; cannot be greater than '500' characters
      - 400 dead queue is invalid; '<d>' cannot contain whitespace
      - 400 dead queue is invalid; '<d>' cannot contain '~' character
      - 400 dead queue is invalid; cannot contain a NUL character
      - 400 dead queue is invalid; cannot contain control and format characters, which nobody sees, found <U+xxxx>
      - 400 dead_queue cannot reference itself
      - 400 dead_queue does not exist; '<d>' was not found, create it first
      - 400 dead_queue is invalid; '<d>' already has its own dead_queue configured
      - '400 retry delay is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 retry delay is invalid; cannot be negative
      - 400 retry delay is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - '400 retry delay max is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 retry delay max is invalid; cannot be negative
      - 400 retry delay max is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 retry factor is invalid; must be between 1 and 1000
      - 400 retry delay max is invalid; cannot be less than the retry delay
      - '400 patience is invalid; <go text> - expected format: 30s, 5m or 24h'
      - 400 patience is invalid; cannot be negative
      - 400 patience is invalid; maximum is '8760h0m0s' but '<d>' was requested
      - 400 patience is invalid; cannot be less than '1ms'
      - 400 flow is invalid; max_leased cannot be negative
      - 400 flow is invalid; rate must be between 0.0001 and 1000000 items a second
      - 400 flow is invalid; burst cannot be negative
      - 400 flow is invalid; burst needs a rate
      - 400 flow is invalid; group_batch must be between 1 and 1000
      - 400 tenants is invalid; at most 1000 can be listed, and one without a name stands for all others
      - 400 tenant is invalid; cannot contain a NUL character
      - 400 tenant is invalid; cannot be greater than '500' characters
      - 400 tenant '<t>' is invalid; weight must be between 0.001 and 1000
      - 400 tenant '<t>' is invalid; max_leased cannot be negative
      - 400 tenant '<t>' is invalid; rate must be between 0.0001 and 1000000 items a second
      - 400 tenant '<t>' is invalid; burst cannot be negative
      - 400 tenant '<t>' is invalid; burst needs a rate
      - 400 tenants is invalid; '<t>' is listed twice
      - $ref: '#/components/x-messages/queueOptions'
      - 400 reference field is invalid; cannot be greater than '2000' characters
      - 400 reference is invalid; cannot contain a NUL character
      - 400 max attempts is invalid; cannot be greater than 65536
      - 400 max attempts is invalid; cannot be negative number
      - 400 partitions is invalid; cannot be less than 1
      - 400 partitions is invalid; cannot be greater than <n>
      - 400 lease timeout is invalid; cannot be empty
      - 400 lease timeout is invalid; cannot be negative
      - 400 expire timeout is invalid; cannot be empty
      - 400 expire timeout is invalid; cannot be negative
      - 400 lease timeout is too long; <l> cannot be greater than the expire timeout <e>
      - 400 invalid queue; namespace '<n>' has too many queues
      - 400 invalid queue; there are too many queues
      - 400 partitions is invalid; there are too many partitions
      - 400 partitions is invalid; every storage has the affinity 0, raise one with storage/backends.update
      - 453 service is shutting down
      - 454 internal error, try your request again
    queueName:
      - 400 queue name is invalid; queue name cannot be empty
      - 400 queue name is invalid; '<n>' cannot contain '~' character
      - 400 queue name is invalid; cannot contain a NUL character
      - 403 access denied
      - 400 queue does not exist; no such queue named '<n>'
    partition:
      - 454 queue is overloaded; try again later
      - 454 partition not available; partition '<p>' is failing, retry again
      - 454 partition not found; partition '<p>' may have moved, retry again
      - 454 internal error, try your request again
      - 453 queue is shutting down
      - 453 service is shutting down
  x-reasons:
    no-items: Nothing came while a lease call waited. Lease again.
    not-finished: The time of the request was over before it was done.
    overloaded: The node has as much to do as it takes. Wait a moment.
    failing: The partition cannot be served now, as when its storage is down.
    moved: The partition goes to another node. Repeat at once.
    starting: The node does not serve yet.
    stopping: The node serves no more. Ask another one.
    deleted: The queue has been deleted.
    unavailable: The storage of the queues' definitions is down, or another change was faster.
    paused: The queue is paused and takes nothing.
    no-leader: No node leads the cluster now.
    quota: The queue's namespace uses as much as it may; `details.quota` says of what. Wait a moment.
    no-queue: With 400. There is no queue of that name.
    no-dead-queue: With 400. The queue that is to be the dead queue does not exist.
    no-target: With 400. The queue that is to get follow-ups, parts or copies does not exist.
    queue-exists: With 400. A queue of that name exists already.
    duplicate-client: With 400. Another lease call with this client id waits on the queue.
    address-refused: With 400. The setting `push.allow` does not allow the address of a push URL.
    malformed-key: With 401. The header `Authorization` holds no API key.
    unknown-key: With 401. The API key does not exist.
    expired-key: With 401. The API key has expired.
    no-certificate: With 401. The node requires a client certificate.
    no-permission: With 403. The caller lacks the permission that `details.permission` names. For a new queue, `details.namespace` can name the namespace in which it is missing.
    foreign-site: With 403. A page of another site sent the request.
    foreign-host: With 403. The header `Host` is not a name of the node.
    public-address: With 403. The node is open to private addresses only.
    too-old: With 400. A node of the cluster is too old for what the request wants. Finish the upgrade.
    no-item: With 400. The queue has no item with this id or alias.
    not-leased: With 400. The item exists, but is not leased.
    no-keep: With 400. The call needs a queue with `keep`.
    changed: With 400. The queue's `updated_at` differs from `if_updated_at`.
  schemas:
    Protobuf:
      type: string
      format: binary
      description: The Protobuf encoding of the message named by `x-protobuf-message`.
    Health:
      type: object
      required: [status, version, checks]
      properties:
        status: {type: string, enum: [pass, warn, fail]}
        version: {type: string}
        notes:
          type: array
          description: Warnings about a node that works, for example that it is open to everybody.
          items: {type: string}
        checks:
          type: object
          required: ['queues:storage']
          properties:
            queues:storage:
              type: array
              description: Has exactly one element, regardless of the number of storages.
              minItems: 1
              maxItems: 1
              items:
                type: object
                required: [componentType, status, time]
                properties:
                  componentType: {const: datastore}
                  status: {type: string, enum: [pass, warn, fail]}
                  time: {type: string, format: date-time}
                  output: {type: string, description: A description of the problem.}
    HealthState:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [pass, fail]}
        output: {type: string, description: "Why the node is not ready, such as `starting` or `draining`."}
