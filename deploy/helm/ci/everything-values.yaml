# Switches on all that plain Kubernetes knows.
image: {repository: registry.example.com/querator, tag: "1"}
imagePullSecrets: [{name: registry}]
database: {existingSecret: database, urlKey: uri, userKey: username, passwordKey: password}
cluster: {seeds: 5, separate: zones, acceptedSecretKey: next-secret, tls: {existingSecret: nodes-tls}}
access: {metricsKeyKey: metrics-key}
tls: {existingSecret: api-tls}
config:
  queue: {leases-max: 2000000}
  storages: [{name: first, lanes: 8}, {name: second}]
serviceAccount: {name: queues, annotations: {team: shop}}
podAnnotations: {team: shop}
podLabels: {team: shop}
service: {type: NodePort, port: 443, annotations: {team: shop}}
ingress:
  enabled: true
  className: nginx
  hosts: [{host: queue.example.com, paths: [{path: /, pathType: Prefix}]}]
  tls: [{hosts: [queue.example.com], secretName: ingress-tls}]
networkPolicy: {enabled: true, from: [{podSelector: {matchLabels: {team: shop}}}]}
autoscaling: {enabled: true, minReplicas: 5}
persistence: {enabled: true, storageClass: fast}
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: queues, operator: Exists}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: queues, operator: Exists}]}]
priorityClassName: high
dnsPolicy: ClusterFirst
dnsConfig: {options: [{name: ndots, value: "2"}]}
metrics: {dashboard: {enabled: true}}
extraEnv: [{name: QUERATOR_STORAGES_1_URL, value: "mysql://second/querator"}]
extraVolumes: [{name: authority, configMap: {name: authority}}]
extraVolumeMounts: [{name: authority, mountPath: /etc/authority}]
extraObjects:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}-object"}}
  - "{apiVersion: v1, kind: ConfigMap, metadata: {name: {{ .Release.Name }}-text}}"
