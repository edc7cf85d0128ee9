# Three nodes on one database behind HAProxy: docker compose up --build --wait
# Then the front page's curl, against localhost:2319. Another node: docker compose up -d --scale more=1
#
# The database is PostgreSQL (the profile that .env names), or that of another profile, one at a time:
#   docker compose --profile mysql up --build --wait
#   docker compose --profile mongodb up --build --wait
# Every later command needs the same --profile, or COMPOSE_PROFILES=mysql in .env. Services are called mysql-node-a then.
# See docs/operations/cluster.md.
#
# With API keys, and TLS to the nodes, between them and to PostgreSQL (docs/operations/security.md):
#   ./querator certs && docker compose --profile tls up --build --wait

# One service of each database builds the image, and all use it: were there several builds, each would be another image,
# and the next "up" would make every node anew.
x-node: &node
  image: querator
  pull_policy: never
  restart: unless-stopped
  # Heap is half of it.
  mem_limit: 768m
  # Longer than a node takes to hand over its partitions and answer what is under way.
  stop_grace_period: 60s

x-cluster: &cluster
  QUERATOR_CLUSTER_SECRET: ${QUERATOR_CLUSTER_SECRET:-change-this-secret}
  QUERATOR_CLUSTER_LISTEN: ":2330"
  # In the mode private, everybody who reaches HAProxy may do everything: docs/operations/security.md.
  QUERATOR_ACCESS_MODE: ${QUERATOR_ACCESS_MODE:-private}
  # With any name here, the nodes refuse other public host names, which prevents DNS rebinding.
  QUERATOR_ACCESS_HOSTS: ${QUERATOR_ACCESS_HOSTS:-haproxy}
  QUERATOR_ACCESS_ADMIN_KEY: ${QUERATOR_ACCESS_ADMIN_KEY:-}
  QUERATOR_ACCESS_METRICS_KEY: ${QUERATOR_ACCESS_METRICS_KEY:-}
  # Longer than HAProxy takes to notice that a node is not ready.
  QUERATOR_CLUSTER_DRAIN_DELAY: 3s

x-postgres-node: &postgres-node
  <<: *node
  profiles: [postgres]
  depends_on:
    postgres: {condition: service_healthy}

x-postgres-settings: &postgres-settings
  <<: *cluster
  QUERATOR_STORAGES_0_URL: postgres://postgres:5432/querator
  QUERATOR_STORAGES_0_USER: querator
  QUERATOR_STORAGES_0_PASSWORD: ${POSTGRES_PASSWORD:-querator}
  QUERATOR_CLUSTER_SEEDS: a=node-a:2330,b=node-b:2330,c=node-c:2330

x-mysql-node: &mysql-node
  <<: *node
  profiles: [mysql]
  depends_on:
    mysql: {condition: service_healthy}

x-mysql-settings: &mysql-settings
  <<: *cluster
  QUERATOR_STORAGES_0_URL: mysql://mysql:3306/querator
  QUERATOR_STORAGES_0_USER: querator
  QUERATOR_STORAGES_0_PASSWORD: ${MYSQL_PASSWORD:-querator}
  QUERATOR_CLUSTER_SEEDS: a=mysql-node-a:2330,b=mysql-node-b:2330,c=mysql-node-c:2330

x-mongodb-node: &mongodb-node
  <<: *node
  profiles: [mongodb]
  depends_on:
    mongodb: {condition: service_healthy}

x-mongodb-settings: &mongodb-settings
  <<: *cluster
  QUERATOR_STORAGES_0_URL: mongodb://mongodb:27017/querator?replicaSet=rs0
  QUERATOR_CLUSTER_SEEDS: a=mongodb-node-a:2330,b=mongodb-node-b:2330,c=mongodb-node-c:2330

x-tls-node: &tls-node
  <<: *node
  profiles: [tls]
  depends_on:
    tls-postgres: {condition: service_healthy}

x-tls-settings: &tls-settings
  <<: *cluster
  QUERATOR_ACCESS_MODE: ${QUERATOR_ACCESS_MODE:-keys}
  QUERATOR_STORAGES_0_URL: postgres://tls-postgres:5432/querator?sslmode=verify-ca&sslrootcert=/certs/authority.pem
  QUERATOR_STORAGES_0_USER: querator
  QUERATOR_STORAGES_0_PASSWORD: ${POSTGRES_PASSWORD:-querator}
  QUERATOR_CLUSTER_SEEDS: a=tls-node-a:2330,b=tls-node-b:2330,c=tls-node-c:2330
  QUERATOR_TLS_CERTIFICATE: /certs/node.pem
  QUERATOR_TLS_KEY: /certs/node-key.pem
  QUERATOR_CLUSTER_TLS_CERTIFICATE: /certs/node.pem
  QUERATOR_CLUSTER_TLS_KEY: /certs/node-key.pem
  QUERATOR_CLUSTER_TLS_AUTHORITY: /certs/authority.pem

services:
  # The nodes called a, b and c are the seeds: they keep the table of who owns what. Further ones, each named by its
  # container: docker compose up -d --scale more=2

  # PostgreSQL
  postgres: &postgres
    image: postgres:17
    profiles: [postgres]
    restart: unless-stopped
    environment:
      POSTGRES_USER: querator
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-querator}
      POSTGRES_DB: querator
    volumes: ["postgres:/var/lib/postgresql/data"]
    mem_limit: 1g
    shm_size: 128m
    # A fast shutdown: sessions are ended, then a checkpoint is written.
    stop_signal: SIGINT
    stop_grace_period: 60s
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "querator", "-d", "querator"]
      interval: 2s
      timeout: 2s
      retries: 30
  node-a:
    <<: *postgres-node
    build: .
    environment: {<<: *postgres-settings, QUERATOR_NAME: a, QUERATOR_CLUSTER_API_ADDRESS: "node-a:2319"}
    volumes: ["node-a:/var/lib/querator"]
  node-b:
    <<: *postgres-node
    environment: {<<: *postgres-settings, QUERATOR_NAME: b, QUERATOR_CLUSTER_API_ADDRESS: "node-b:2319"}
    volumes: ["node-b:/var/lib/querator"]
  node-c:
    <<: *postgres-node
    environment: {<<: *postgres-settings, QUERATOR_NAME: c, QUERATOR_CLUSTER_API_ADDRESS: "node-c:2319"}
    volumes: ["node-c:/var/lib/querator"]
  more:
    <<: *postgres-node
    environment: {<<: *postgres-settings}
    scale: 0

  # MySQL. Its nodes are found by HAProxy under the same names as PostgreSQL's.
  mysql:
    image: mysql:8.4
    profiles: [mysql]
    restart: unless-stopped
    # See docs/operations/databases/mysql.md. What is acknowledged is durable by MySQL's defaults.
    command: ["mysqld", "--max-allowed-packet=256M", "--innodb-buffer-pool-size=256M"]
    environment:
      MYSQL_ROOT_PASSWORD: ${MYSQL_ROOT_PASSWORD:-querator}
      MYSQL_USER: querator
      MYSQL_PASSWORD: ${MYSQL_PASSWORD:-querator}
      MYSQL_DATABASE: querator
    volumes: ["mysql:/var/lib/mysql"]
    mem_limit: 1g
    stop_grace_period: 60s
    healthcheck:
      # By TCP: while the image prepares the database, only the socket answers.
      test: ["CMD", "mysqladmin", "ping", "--silent", "-h", "127.0.0.1"]
      interval: 2s
      timeout: 2s
      retries: 60
  mysql-node-a:
    <<: *mysql-node
    build: .
    environment: {<<: *mysql-settings, QUERATOR_NAME: a, QUERATOR_CLUSTER_API_ADDRESS: "mysql-node-a:2319"}
    volumes: ["mysql-node-a:/var/lib/querator"]
    networks: {default: {aliases: [node-a]}}
  mysql-node-b:
    <<: *mysql-node
    environment: {<<: *mysql-settings, QUERATOR_NAME: b, QUERATOR_CLUSTER_API_ADDRESS: "mysql-node-b:2319"}
    volumes: ["mysql-node-b:/var/lib/querator"]
    networks: {default: {aliases: [node-b]}}
  mysql-node-c:
    <<: *mysql-node
    environment: {<<: *mysql-settings, QUERATOR_NAME: c, QUERATOR_CLUSTER_API_ADDRESS: "mysql-node-c:2319"}
    volumes: ["mysql-node-c:/var/lib/querator"]
    networks: {default: {aliases: [node-c]}}
  mysql-more:
    <<: *mysql-node
    environment: {<<: *mysql-settings}
    networks: {default: {aliases: [more]}}
    scale: 0

  # MongoDB, a replica set of one member. Whoever reaches it may do everything: its port is not published.
  mongodb:
    image: mongo:7.0
    profiles: [mongodb]
    restart: unless-stopped
    command: ["mongod", "--replSet", "rs0", "--bind_ip_all", "--wiredTigerCacheSizeGB", "0.5"]
    volumes: ["mongodb:/data/db"]
    mem_limit: 1g
    stop_grace_period: 60s
    healthcheck:
      # Begins the replica set the first time; healthy once there is a primary.
      test:
        - CMD
        - mongosh
        - --quiet
        - --eval
        - |
          try { rs.status() } catch (e) { rs.initiate({_id: "rs0", members: [{_id: 0, host: "mongodb:27017"}]}) }
          quit(db.hello().isWritablePrimary ? 0 : 1)
      interval: 3s
      timeout: 10s
      retries: 30
  mongodb-node-a:
    <<: *mongodb-node
    build: .
    environment: {<<: *mongodb-settings, QUERATOR_NAME: a, QUERATOR_CLUSTER_API_ADDRESS: "mongodb-node-a:2319"}
    volumes: ["mongodb-node-a:/var/lib/querator"]
    networks: {default: {aliases: [node-a]}}
  mongodb-node-b:
    <<: *mongodb-node
    environment: {<<: *mongodb-settings, QUERATOR_NAME: b, QUERATOR_CLUSTER_API_ADDRESS: "mongodb-node-b:2319"}
    volumes: ["mongodb-node-b:/var/lib/querator"]
    networks: {default: {aliases: [node-b]}}
  mongodb-node-c:
    <<: *mongodb-node
    environment: {<<: *mongodb-settings, QUERATOR_NAME: c, QUERATOR_CLUSTER_API_ADDRESS: "mongodb-node-c:2319"}
    volumes: ["mongodb-node-c:/var/lib/querator"]
    networks: {default: {aliases: [node-c]}}
  mongodb-more:
    <<: *mongodb-node
    environment: {<<: *mongodb-settings}
    networks: {default: {aliases: [more]}}
    scale: 0

  haproxy: &haproxy
    image: haproxy:3.0
    profiles: [postgres, mysql, mongodb]
    restart: unless-stopped
    depends_on:
      node-a: &after {condition: service_healthy, required: false}
      node-b: *after
      node-c: *after
      mysql-node-a: *after
      mysql-node-b: *after
      mysql-node-c: *after
      mongodb-node-a: *after
      mongodb-node-b: *after
      mongodb-node-c: *after
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${QUERATOR_PORT:-2319}:2319", "127.0.0.1:${HAPROXY_STATS_PORT:-8404}:8404"]
    volumes: ["./deploy/haproxy/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    mem_limit: 256m
    # Stops listening, and waits for calls under way.
    stop_signal: SIGUSR1
    stop_grace_period: 30s
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/2319 && printf 'GET /health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '"]
      interval: 2s
      timeout: 2s
      retries: 15

  # TLS. Only you can read the key in ./certs, so the users of the containers get copies.
  tls-certs:
    image: postgres:17
    profiles: [tls]
    entrypoint: ["sh", "-ec"]
    command:
      - |
        install -m 644 /given/authority.pem /given/node.pem /certs
        install -m 600 -o 10001 /given/node-key.pem /certs
        install -m 600 -o postgres /given/node-key.pem /certs/postgres-key.pem
    volumes:
      - {type: bind, source: ./certs, target: /given, read_only: true, bind: {create_host_path: false}}
      - tls-certs:/certs
  tls-postgres:
    <<: *postgres
    profiles: [tls]
    depends_on:
      tls-certs: {condition: service_completed_successfully}
    command: ["postgres", "-c", "ssl=on", "-c", "ssl_cert_file=/certs/node.pem", "-c", "ssl_key_file=/certs/postgres-key.pem"]
    volumes: ["tls-postgres:/var/lib/postgresql/data", "tls-certs:/certs:ro"]
  tls-node-a:
    <<: *tls-node
    build: .
    environment: {<<: *tls-settings, QUERATOR_NAME: a, QUERATOR_CLUSTER_API_ADDRESS: "tls-node-a:2319"}
    volumes: ["tls-node-a:/var/lib/querator", "tls-certs:/certs:ro"]
  tls-node-b:
    <<: *tls-node
    environment: {<<: *tls-settings, QUERATOR_NAME: b, QUERATOR_CLUSTER_API_ADDRESS: "tls-node-b:2319"}
    volumes: ["tls-node-b:/var/lib/querator", "tls-certs:/certs:ro"]
  tls-node-c:
    <<: *tls-node
    environment: {<<: *tls-settings, QUERATOR_NAME: c, QUERATOR_CLUSTER_API_ADDRESS: "tls-node-c:2319"}
    volumes: ["tls-node-c:/var/lib/querator", "tls-certs:/certs:ro"]
  tls-haproxy:
    <<: *haproxy
    profiles: [tls]
    depends_on: {tls-node-a: *after, tls-node-b: *after, tls-node-c: *after}
    volumes: ["./deploy/haproxy/haproxy-tls.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro", "tls-certs:/certs:ro"]
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/8404 && printf 'GET /ready HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '"]
      interval: 2s
      timeout: 2s
      start_period: 5m

volumes:
  postgres:
  node-a:
  node-b:
  node-c:
  mysql:
  mysql-node-a:
  mysql-node-b:
  mysql-node-c:
  mongodb:
  mongodb-node-a:
  mongodb-node-b:
  mongodb-node-c:
  tls-certs:
  tls-postgres:
  tls-node-a:
  tls-node-b:
  tls-node-c:
