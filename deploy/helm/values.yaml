# Nodes: cluster.seeds or more.
replicaCount: 3

image:
  # Required: where you have pushed the image, such as registry.example.com/querator.
  repository: ""
  # Empty: the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""

# The chart makes no Secret. Each existingSecret below names one of yours, each …Key an entry of it.
database:
  existingSecret: querator
  # postgres://…, mysql://…, mariadb://… or mongodb://…
  urlKey: database-url
  # For a user and a password that are not in the URL.
  userKey: ""
  passwordKey: ""

cluster:
  # The first 1, 3 or 5 pods keep the table of who owns what. Cannot be changed while nodes run.
  seeds: 3
  # With machines, each seed node needs a machine of its own. With zones, no zone gets a majority of the seed nodes, so
  # you need three zones. With none, which is for a trial, seed nodes can share a machine.
  separate: machines
  existingSecret: querator
  # Any text of 16 characters or more.
  secretKey: cluster-secret
  # The entry with a second secret, which nodes accept while you rotate the first.
  acceptedSecretKey: ""
  tls:
    # Encrypts what nodes say to each other: tls.crt, tls.key and ca.crt. Cannot be switched while nodes run.
    existingSecret: ""

access:
  # keys: callers need an API key. open: whoever reaches the Service may do everything.
  mode: keys
  existingSecret: querator
  # An API key that may do everything. Not needed in mode open.
  adminKeyKey: admin-key
  # The entry with a key that only reads /metrics, such as qtr-metrics-…. The ServiceMonitor sends it.
  metricsKeyKey: ""

tls:
  # Makes the API speak HTTPS only: tls.crt and tls.key.
  existingSecret: ""

# Settings of the nodes, as in querator.example.yaml. They go into an annotation of each pod, so the chart refuses
# secrets here. Write ${NAME} in their place, and take NAME from a Secret in extraEnv.
config:
  log:
    format: json
  cluster:
    # Longer than Services and ingress controllers take to drop a pod that is stopping.
    drain-delay: 10s

# More than cluster.drain-delay and shutdown-timeout (30s) together.
terminationGracePeriodSeconds: 60
# An update waits so long after each pod, which gets its share of the partitions meanwhile.
minReadySeconds: 10
# RollingUpdate restarts one pod at a time. With OnDelete, a pod is updated only when you delete it.
updateStrategy: RollingUpdate

# Half of the memory limit is the heap. A limit of the processor makes nodes pause, and lose their partitions.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# The startup probe or the readiness probe must check /health/ready, so that an update waits for each seed node.
startupProbe:
  httpGet: {path: /health/ready, port: http}
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 150
livenessProbe:
  httpGet: {path: /health/live, port: http}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /health/ready, port: http}
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 3

serviceAccount:
  create: true
  annotations: {}
  # Empty: the full name of the release if it is created, else default.
  name: ""

podAnnotations: {}
podLabels: {}
# On OpenShift, which chooses the three ids itself, set them to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

service:
  type: ClusterIP
  port: 2319
  annotations: {}

ingress:
  enabled: false
  className: ""
  # A lease call may wait for 15 minutes, and an import may be large. Other controllers need the like.
  annotations:
    nginx.ingress.kubernetes.io/proxy-read-timeout: "960"
    nginx.ingress.kubernetes.io/proxy-body-size: 64m
  # Such as [{host: queue.example.com, paths: [{path: /, pathType: Prefix}]}]
  hosts: []
  tls: []

# The Gateway API's alternative to an Ingress. The route allows 16 minutes for a response.
httpRoute:
  enabled: false
  annotations: {}
  # Required, such as [{name: my-gateway, namespace: gateways}].
  parentRefs: []
  hostnames: []
  # With tls.existingSecret: how the Gateway verifies the nodes. Set one of the last two.
  backendTLS:
    # A name in the nodes' certificate. Empty: SERVICE.NAMESPACE.svc.
    hostname: ""
    # Such as [{group: "", kind: ConfigMap, name: querator-ca}], with the CA certificate in the entry ca.crt.
    caCertificateRefs: []
    # System, if a public CA issued the certificate.
    wellKnownCACertificates: ""

networkPolicy:
  # Opens port 2330 to the nodes only.
  enabled: false
  # Who may call the API, as "from" of a NetworkPolicy. Empty: everybody.
  from: []

podDisruptionBudget:
  # Without a budget, draining Kubernetes nodes can evict a majority of the seed nodes.
  enabled: true
  # At most 1 with three seed nodes, and at most 2 with five.
  maxUnavailable: 1

# Of the nodes, in place of replicaCount.
autoscaling:
  enabled: false
  minReplicas: 3
  maxReplicas: 9
  targetCPUUtilizationPercentage: 80
  # Leaves replicas out of the StatefulSet, for tools that use helm template, such as Argo CD.
  # Do not turn it on after replicas has been applied: Kubernetes would scale down to one pod.
  omitReplicas: false

# A volume for each node. It holds no items, only the table of who owns what, which a node else learns from the others.
persistence:
  enabled: false
  storageClass: ""
  size: 1Gi

nodeSelector: {}
tolerations: []
affinity: {}
# An entry without a labelSelector gets that of the nodes. cluster.separate replaces the entries with its topologyKey.
topologySpreadConstraints:
  - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}
priorityClassName: ""
dnsPolicy: ""
dnsConfig: {}

metrics:
  # The first two need the Prometheus Operator.
  serviceMonitor:
    enabled: false
    labels: {}
    # Fields of its endpoint, such as tlsConfig or authorization.
    endpoint: {interval: 30s}
  prometheusRule:
    enabled: false
    labels: {}
    # Names of alerts to leave out.
    disabled: []
  # A ConfigMap for the sidecar of Grafana.
  dashboard:
    enabled: false
    labels: {grafana_dashboard: "1"}

extraEnv: []
extraVolumes: []
extraVolumeMounts: []
# Further manifests, as objects or texts. They may use templates.
extraObjects: []
