# Every setting of a Querator node, with its default value.
#
# Copy the settings that you want to change into querator.yaml; all others keep their defaults. A node reads the file
# given by --config, or else by the variable QUERATOR_CONFIG, or else ./querator.yaml if that exists.
#
# Every setting is also an environment variable and a flag. For example, for http.produce-body-max:
#   QUERATOR_HTTP_PRODUCE_BODY_MAX=10MB      overrides the file
#   --http-produce-body-max=10MB             overrides the file and the variable
#   --set http.produce-body-max=10MB         does the same as the flag
# List elements are numbered from 0, so storages.1.url is QUERATOR_STORAGES_1_URL and --storages-1-url.
# --storage URL is short for --storages-0-url URL. An empty variable counts as not set. A variable that starts with
# QUERATOR_ and looks like a misspelt setting stops the node from starting.
# In the file, you can write a nested key on one line: "http.produce-body-max: 10MB". Paths may start with ~.
#
# Durations take the units ms, s, m and h, as in 500ms, 30s or 1m30s. Sizes take B, kB, MB and GB (powers of 1000), or
# KiB, MiB and GiB (powers of 1024). All ranges are inclusive.
#
# `./querator --check-config` prints the settings that a node would use, without starting the node.

# Whether `${NAME}` and `${NAME:-default}` in the values of the settings file stand for environment variables. If this is
# off, such a value is used as it is written, with a warning.
expand-variables: true

# The name of this node. It must be unique in the cluster and stay the same across restarts. 1 to 64 letters, digits,
# dots, underscores and hyphens. Defaults to the host name.
name:

# The address for clients, as host:port. Port 0 picks a free port. An empty host (`:2319`) listens on all interfaces.
# `localhost` listens on 127.0.0.1 and, if IPv6 is available, on [::1]. Any address other than loopback needs
# `access.mode`.
listen: localhost:2319

# The directory for the embedded database and for this node's Raft log.
data: ./data

# A YAML file with queues, topics, subscriptions, schedules and push settings, which the node applies before it reports
# that it is ready. A mistake in the file stops the node from starting. See docs/guides/apply.md.
apply:

# Whether this node holds push delivery, schedules and outboxes. Set it on every node that runs on a restored backup or a
# staging copy, which would otherwise send production's webhooks. See docs/operations/backup.md.
hold: false

# How long a starting node tries to reach its databases before it exits. /health/ready fails during that time.
# It also limits the wait for partitions to open, after which the node becomes ready without them.
# Range: 1s to 1h.
start-timeout: 5m

# How long a stopping node waits for running requests before it aborts them. Long polls are answered immediately.
# In a cluster, it first hands over its partitions for at most this time, or 10s if that is longer.
# Range: 1s to 10m.
shutdown-timeout: 30s

# Authentication and authorization. See docs/operations/security.md.
access:
  # `keys` requires an API key and enforces its permissions. `private` allows every request from a private IP address, and
  # `open` every request. The default is `keys` if an admin key is configured. Otherwise, a node on loopback is open, and
  # any other node does not start.
  mode:
  # An API key with all permissions. It does not appear in key listings. Generate one with
  # `echo "qtr-admin-$(openssl rand -hex 32)"`.
  admin-key:
  # A file with admin keys, one per line. The node reloads the file within 10 s of a change.
  admin-key-file:
  # Additional host names of this node, separated by commas, such as `queue.example.com`. A node that listens only on
  # loopback accepts requests for these names, for IP addresses, and for names that cannot be registered publicly
  # (localhost, db, node.internal). Any other node applies the same check once this list is set. Web pages from these
  # hosts may call the node from a browser; pages from other hosts may not.
  hosts:
  # Whether GET /metrics, which names all queues, requires a key with the permission `system.metrics` in the mode `keys`.
  metrics-need-key: true
  # A key for Prometheus, which reads /metrics and nothing else. Generate one with
  # `echo "qtr-metrics-$(openssl rand -hex 32)"`.
  metrics-key:
  # Whether a key that is scoped to one namespace also gets its user's permissions in the namespace `_system`.
  scoped-keys-reach-system: false

# Limits of the HTTP server.
http:
  # The maximum size of a produce request. Range: 1kB to 256MB.
  produce-body-max: 5MB
  # The memory for the bodies of all running requests. With their decoded forms, they get twice as much. When that is
  # used up, further requests wait. With less than 64MB, imports of the maximum size are rejected. Range: 16MiB to 1TiB.
  # Defaults to an eighth of the heap, and at least 16MiB.
  body-memory:
  # The maximum number of open connections per listen address. Further connections have to wait.
  # Range: 10 to 1,000,000.
  connections-max: 10000
  # The maximum number of concurrent requests, including long polls. Further requests are told to retry.
  # Range: 10 to 1,000,000.
  calls-max: 8000
  # How long a client may take to send a request, from the first byte to the last. Range: 1s to 10m.
  request-timeout: 30s
  # How long a client may stop reading a response before the node gives up. Range: 1s to 10m.
  write-timeout: 30s
  # How long an idle connection stays open. Keep this longer than the idle timeout of your load balancer (one hour in
  # Envoy). When 90 % of `connections-max` is in use, stalled and idle connections are closed earlier, oldest first.
  # Range: 1s to 24h.
  idle-timeout: 65m

# TLS for clients. All files are PEM files, and are reloaded when they change. See docs/operations/tls.md.
tls:
  # The node's certificate, followed by any intermediate certificates. If this is set, the node serves only HTTPS.
  certificate:
  # The private key of the certificate, unencrypted, in PKCS #8, PKCS #1 or SEC 1 format.
  key:
  # The CA certificate for mutual TLS. If this is set, every request except the health checks needs a client
  # certificate issued by this CA.
  client-authority:

# Limits on the queues of this node.
queue:
  # The maximum number of queues. Range: 1 to 100,000.
  queues-max: 10000
  # The maximum number of partitions of all queues together. Range: 1 to 100,000.
  partitions-max: 20000
  # The maximum number of partitions of one queue. Range: 1 to 10,000.
  partitions-per-queue-max: 1024
  # The maximum number of items that are leased at the same time. Each takes about 100 bytes of memory.
  # Range: 1,000 to 10,000,000.
  leases-max: 1000000
  # The memory for caching waiting items, shared by all partitions. Items that do not fit are read from the database
  # when they are needed. Range: 16MiB to 1TiB. Defaults to an eighth of the heap.
  window-memory:
  # The maximum number of lease requests that wait on one queue. Range: 1 to 1,000,000.
  waiters-per-queue-max: 20000
  # How many partitions may load their state from one database at the same time, for example at startup.
  # Range: 1 to 1,000.
  loads-max: 16
  # Limits on each partition. You will rarely need to change them.
  partition:
    # The maximum number of items in one commit. Range: 1 to 100,000.
    turn-items: 5000
    # The maximum size of one commit, including the items that the database must copy. Range: 64KiB to 256MiB.
    turn-size: 16MiB
    # The maximum number of items in requests that wait for a commit. Further requests are told to retry.
    # Range: 1,000 to 10,000,000.
    mailbox-items: 100000
    # The maximum size of the requests that wait for a commit. Range: 1MiB to 4GiB.
    mailbox-size: 64MiB
    # The maximum number of waiting items that are cached in memory. Range: 1,000 to 1,000,000.
    window-items: 20000
    # The maximum size of the waiting items that are cached in memory. Range: 64KiB to 4GiB.
    window-size: 32MiB
    # How many items one read adds to that cache. Range: 100 to 100,000, and at most `window-items`.
    refill-items: 5000
    # The maximum size of one such read. Range: 64KiB to 256MiB.
    refill-size: 8MiB
    # How many delayed items have their due time cached in memory. Range: 100 to 1,000,000.
    scheduled-items: 10000
    # The maximum size of the items in one lease response. A single item that is larger is still delivered.
    # Range: 64KiB to 64MiB.
    lease-size: 16MiB
    # How many rows one step of a background scan reads or deletes. Range: 100 to 100,000.
    chunk-items: 5000
    # The maximum number of items in one transfer to another queue: dead letters, redriven items, follow-ups, parts or a
    # subscription's copies. Range: 1 to 1,000.
    dead-items: 1000

# The list of 1 to 64 databases that store the partitions. The first one also stores the queue definitions. See
# docs/operations/storages.md.
storages:
    # The name of this storage. Partitions refer to it, so do not change it once queues exist. 1 to 64 letters, digits,
    # underscores and hyphens.
  - name: default
    # The database to use. `embedded` is a durable PostgreSQL that the node runs itself in the `data` directory.
    # `postgres://user:password@host:port/database` or `jdbc:postgresql://host:port/database` is your own PostgreSQL,
    # with the parameters of psql and the JDBC driver: see docs/operations/databases/postgresql.md.
    # `mysql://user:password@host:port/database` or `mariadb://…` is MySQL or MariaDB: see
    # docs/operations/databases/mysql.md.
    # For TLS to these databases, add `?sslmode=verify-full&sslrootcert=FILE`, where FILE is the CA certificate, or
    # `system` for the CAs that Java trusts.
    # `mongodb://user:password@host:port,…/database` or `mongodb+srv://…` is MongoDB: see
    # docs/operations/databases/mongodb.md.
    # `memory` is for tests with a single node, and loses all queues and items when the node stops.
    url: embedded
    # The database user. It overrides the user in the URL.
    user:
    # The database password. It overrides the password in the URL, and needs no percent-encoding of `/` and `?`.
    password:
    # A file that contains only the password. It is read for each login, so it can be rotated.
    # Set either this or `password`.
    password-file:
    # This storage's share of new partitions, relative to the other storages. With 0, it gets no new partitions.
    # An affinity that was saved with `querator storages affinity` overrides it. Range: 0 to 1,000.
    affinity: 1
    # The schema for all tables, which is created if it does not exist. On MySQL and MariaDB, this is the database name
    # if the URL has none. MongoDB does not use it. 1 to 40 lower-case letters, digits and underscores.
    schema: querator
    # The number of connection pairs. Each partition is assigned to one pair. On MongoDB, each lane adds eight
    # connections to a pool that all partitions share. Range: 1 to 64.
    lanes: 4
    # How long a node tries to find out whether an interrupted commit succeeded, before it tells clients that the
    # outcome is unknown. The node waits up to half of this time for the database to answer a write. PostgreSQL also
    # cancels any write after 10s. Range: 1s to 5m.
    commit-timeout: 10s
    # Whether to use prepared statements on PostgreSQL. The node turns them off by itself when it detects a connection
    # pooler.
    prepared-statements: true
    # Whether to accept a PostgreSQL server that has `fsync=off`. Set this only if your provider makes commits durable
    # by other means, because otherwise a crash loses acknowledged items. Neon is recognized without this setting.
    durable-without-fsync: false

# Tables from which the cluster moves rows into queues, so that an application can enqueue in its own transaction. Up to
# 16, and the same on all nodes. `--outbox URL` sets the first `url`. See docs/reference/outbox.md.
outboxes:
    # The name of this outbox. Partitions keep their receipts under it, so choose a new name if you switch to another
    # table. 1 to 64 letters, digits, underscores and hyphens.
  - name: default
    # The application's database, written like the `url` of a storage. It need not be one of the storages. With
    # `embedded`, the node creates the tables in its embedded PostgreSQL. If this is not set, there is no outbox.
    url:
    # The database user. It overrides the user in the URL.
    user:
    # The database password. It overrides the password in the URL.
    password:
    # A file that contains only the password. It is read for each login, so it can be rotated.
    # Set either this or `password`.
    password-file:
    # The table or collection, optionally after a schema and a dot. The state table has `_state` appended to this name.
    table: querator_outbox
    # The namespaces whose queues this outbox may feed, separated by commas. `*` stands for any text.
    namespace: _system
    # The queues that this outbox may feed, in the same form. Anyone who can insert a row can produce to these queues.
    queues: '*'
    # The longest pause between two reads of an idle table. Range: 5ms to 1m.
    interval: 50ms

# Push delivery, in which nodes POST the items of a queue to a URL. See docs/reference/push.md.
push:
  # The addresses that this node may send to, separated by commas: `public` for addresses on the internet, and networks
  # such as `10.2.0.0/16` or `127.0.0.0/8`. `none` turns push delivery off. Give all nodes the same value.
  allow: public
  # Networks that this node never sends to, even if `allow` covers them, separated by commas. List your internal networks
  # that have public addresses, such as the pods of an IPv6 cluster.
  deny:
  # An HTTP proxy for the requests: `http://HOST:PORT` or `http://USER:PASSWORD@HOST:PORT`.
  proxy:
  # Whether the proxy gets host names, instead of addresses that this node has resolved and checked. The proxy must then
  # block your internal networks itself.
  proxy-resolves: false
  # The receivers that this node calls without the proxy, separated by commas. A name such as `corp.example` includes its
  # subdomains. A network such as `10.2.0.0/16` matches only URLs with an IP address. `allow` and `deny` still apply.
  no-proxy:
  # A PEM file with CA certificates that are trusted for receivers, in addition to those that Java trusts.
  tls-authority:
  # The maximum number of requests that run at a time on this node. Range: 1 to 100,000.
  requests-max: 2000
  # The memory for the items of those requests. Range: 1MiB to 1TiB. The node adds a reserve of up to 64MiB, so that
  # hanging receivers do not hold up other queues. By default, both together are an eighth of the heap.
  memory:

# Logging. The log goes to standard output.
log:
  # `text`, or `json` for one object per line.
  format: text
  # One of `error`, `warn`, `info`, `debug` and `trace`.
  level: info

# Limits on the number of series in /metrics, which also limit the cost of a scrape. See docs/reference/metrics.md.
metrics:
  # With up to this many partitions, metrics are reported per partition. With more, they are reported per queue.
  # Range: 0 to 100,000.
  partitions-max: 1000
  # How many queues have a label in the metrics of a node. The queues in the worst state get the labels, and the
  # others are summed.
  # Range: 0 to 100,000.
  queues-max: 1000

# OpenTelemetry tracing. See docs/guides/tracing.md.
traces:
  # The URL of a collector that accepts OTLP over HTTP, such as `http://localhost:4318`. If this is not set, the
  # variable `OTEL_TRACES_EXPORTER` decides whether spans are exported. By default they are not.
  endpoint:

# The database checks behind /health.
health:
  # How long the result of a check is cached. Range: 100ms to 1m.
  interval: 1s
  # A database that takes longer than this to respond fails the check. Range: 100ms to 1m.
  timeout: 2s

# The web dashboard. See docs/guides/dashboard.md.
dashboard:
  # If true, an item's payload and headers are shown only after a click. This is meant for shared screens, and does not
  # restrict the API.
  hide-payloads: false

# The Amazon SQS protocol, which is served on the API's port. See docs/reference/sqs.md.
sqs:
  # If false, the node does not answer SQS requests.
  enabled: true
  # The scheme and host of the queue URLs in responses, such as `https://queues.example.com`. By default, they are taken
  # from the request's `Host` and `X-Forwarded-Proto` headers.
  url:
  # The twelve digits in queue URLs and ARNs. The account in a request is ignored.
  account: "000000000000"

# Clustering. A node without seed nodes runs alone and owns all partitions. See docs/operations/cluster.md.
cluster:
  # The names and addresses of the seed nodes (the Raft voters), such as
  # `a=10.0.0.1:2330,b=10.0.0.2:2330,c=10.0.0.3:2330`. Use one, three or five. All nodes need the same list, including
  # nodes that are not in it. Do not change the list while nodes are running.
  seeds:
  # The address that this node listens on for other nodes. Defaults to its own entry in `seeds`, or else to a free
  # loopback port. Traffic between nodes is signed, but it is encrypted only if `tls-certificate` is set. Without TLS,
  # use a private network.
  listen:
  # The address at which other nodes reach this node, if it differs from `cluster.listen`.
  address:
  # The address at which clients reach this node, if it differs from `listen`.
  api-address:
  # The name of the machine that this node runs on, such as its Kubernetes node. If it is set, `querator doctor` warns when
  # one machine holds a majority of the seed nodes.
  machine:
  # The secret that all nodes share, at least 16 characters long. It is required when `seeds` is set.
  secret:
  # A file that contains only the secret. Set either this or `secret`.
  secret-file:
  # A second secret that this node accepts from other nodes, but never signs with. Set it while you rotate `secret`.
  accepted-secret:
  # A file that contains only the second secret. Set either this or `accepted-secret`.
  accepted-secret-file:
  # This node's PEM certificate for TLS between nodes. Set all three TLS files on all nodes, or none of them. Host names
  # in the certificates are not checked.
  tls-certificate:
  # The private key of that certificate, unencrypted, in PKCS #8, PKCS #1 or SEC 1 format.
  tls-key:
  # The certificate of the CA that issued the nodes' certificates. It must be the same on all nodes.
  tls-authority:
  # The heartbeat timeout. If a node sends no heartbeat for this long, other nodes take over its partitions. Raise it if
  # your machines pause. A false alarm causes an unnecessary failover, but never loses data. Range: 500ms to 1m.
  lease: 1.5s
  # How long the Raft leader may be silent before a new leader is elected. A single node does not wait for this.
  # Range: 100ms to 10s.
  election-timeout: 500ms
  # How long a stopping node keeps serving requests after /health/ready has started to fail and its partitions have
  # moved. Set it to the time that your load balancer needs to notice. Range: 0s to 5m.
  drain-delay: 0s
  # Whether busy partitions move from an overloaded node to nodes with spare capacity. If it is false on any node, none move.
  balance-load: true
