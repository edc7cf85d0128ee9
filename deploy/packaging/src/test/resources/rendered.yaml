---
# Source: querator/templates/pdb.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: querator
  namespace: "default"
  labels:
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: "querator"
      app.kubernetes.io/instance: "querator"
      app.kubernetes.io/component: node

---
# Source: querator/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: querator
  namespace: "default"
  labels:
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0

---
# Source: querator/templates/service-nodes.yaml
apiVersion: v1
kind: Service
metadata:
  name: querator-nodes
  namespace: "default"
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: "querator"
    app.kubernetes.io/instance: "querator"
    app.kubernetes.io/component: node
  ports:
    - {name: http, port: 2319, targetPort: http, appProtocol: http}
    - {name: cluster, port: 2330, targetPort: cluster}

---
# Source: querator/templates/service-seeds.yaml
apiVersion: v1
kind: Service
metadata:
  name: querator-seed-0
  namespace: "default"
  labels:
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: querator-0
  ports:
    - {name: cluster, port: 2330, targetPort: cluster}
---
# Source: querator/templates/service-seeds.yaml
apiVersion: v1
kind: Service
metadata:
  name: querator-seed-1
  namespace: "default"
  labels:
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: querator-1
  ports:
    - {name: cluster, port: 2330, targetPort: cluster}
---
# Source: querator/templates/service-seeds.yaml
apiVersion: v1
kind: Service
metadata:
  name: querator-seed-2
  namespace: "default"
  labels:
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: querator-2
  ports:
    - {name: cluster, port: 2330, targetPort: cluster}

---
# Source: querator/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: querator
  namespace: "default"
  labels:
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: "querator"
    app.kubernetes.io/instance: "querator"
    app.kubernetes.io/component: node
  ports:
    - {name: http, port: 2319, targetPort: http, appProtocol: http}

---
# Source: querator/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: querator
  namespace: "default"
  labels:
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
  annotations:
    querator/cluster: 3 seeds without TLS
    querator/pod-template: 975d2dd34bd8601d218fe65cdab271775de5cc163024afbf1182cc0fd7865bab
spec:
  replicas: 3
  serviceName: querator-nodes
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {partition: 0}
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: "querator"
      app.kubernetes.io/instance: "querator"
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/component: node
        app.kubernetes.io/instance: querator
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: querator
        app.kubernetes.io/version: 0.0.0
        helm.sh/chart: querator-0.0.0
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,data
        querator/settings: |
          cluster:
            drain-delay: 10s
          log:
            format: json
          storages:
          - url: missing-in-the-secret
    spec:
      serviceAccountName: querator
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 60
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: node
                  app.kubernetes.io/instance: querator
                  app.kubernetes.io/name: querator
              topologyKey: kubernetes.io/hostname
            weight: 100
      topologySpreadConstraints:
      - labelSelector:
          matchExpressions:
          - key: statefulset.kubernetes.io/pod-name
            operator: In
            values:
            - querator-0
            - querator-1
            - querator-2
        maxSkew: 1
        minDomains: 3
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
      containers:
        - name: querator
          image: "registry.example.com/querator:0.0.0"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - {name: http, containerPort: 2319}
            - {name: cluster, containerPort: 2330}
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: QUERATOR_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: QUERATOR_CONFIG, value: /etc/querator/config/querator.yaml}
            - {name: QUERATOR_CLUSTER_SEEDS, value: "querator-0=querator-seed-0:2330,querator-1=querator-seed-1:2330,querator-2=querator-seed-2:2330"}
            - {name: QUERATOR_CLUSTER_LISTEN, value: ":2330"}
            - {name: QUERATOR_CLUSTER_ADDRESS, value: "[$(POD_IP)]:2330"}
            - {name: QUERATOR_CLUSTER_API_ADDRESS, value: "[$(POD_IP)]:2319"}
            - {name: QUERATOR_ACCESS_MODE, value: keys}
            - name: QUERATOR_CLUSTER_SECRET
              valueFrom:
                secretKeyRef: {name: "querator", key: "cluster-secret"}
            - name: QUERATOR_STORAGES_0_URL
              valueFrom:
                secretKeyRef: {name: "querator", key: "database-url"}
            - name: QUERATOR_ACCESS_ADMIN_KEY
              valueFrom:
                secretKeyRef: {name: "querator", key: "admin-key"}
            - name: QUERATOR_CLUSTER_MACHINE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
            - name: QUERATOR_API_KEY
              valueFrom:
                secretKeyRef: {name: "querator", key: "admin-key"}
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /health/live
              port: http
              scheme: HTTP
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            failureThreshold: 3
            httpGet:
              path: /health/ready
              port: http
              scheme: HTTP
            periodSeconds: 2
            timeoutSeconds: 2
          startupProbe:
            failureThreshold: 150
            httpGet:
              path: /health/ready
              port: http
              scheme: HTTP
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - {name: config, mountPath: /etc/querator/config, readOnly: true}
            - {name: data, mountPath: /var/lib/querator}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          downwardAPI:
            items: [{path: querator.yaml, fieldRef: {fieldPath: "metadata.annotations['querator/settings']"}}]
        - {name: tmp, emptyDir: {}}
        - {name: data, emptyDir: {}}
---
# Source: querator/templates/check-config.yaml
apiVersion: v1
kind: Pod
metadata:
  name: querator-check
  namespace: "default"
  labels:
    app.kubernetes.io/component: check
    app.kubernetes.io/instance: querator
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: querator
    app.kubernetes.io/version: 0.0.0
    helm.sh/chart: querator-0.0.0
    sidecar.istio.io/inject: "false"
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp,data
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
    linkerd.io/inject: disabled
    querator/settings: |
      cluster:
        drain-delay: 10s
      log:
        format: json
      storages:
      - url: missing-in-the-secret
    vault.hashicorp.com/agent-pre-populate-only: "true"
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - --check-config
    env:
    - name: POD_IP
      valueFrom:
        fieldRef:
          fieldPath: status.podIP
    - name: QUERATOR_NAME
      valueFrom:
        fieldRef:
          fieldPath: metadata.name
    - name: QUERATOR_CONFIG
      value: /etc/querator/config/querator.yaml
    - name: QUERATOR_CLUSTER_SEEDS
      value: querator-0=querator-seed-0:2330,querator-1=querator-seed-1:2330,querator-2=querator-seed-2:2330
    - name: QUERATOR_CLUSTER_LISTEN
      value: :2330
    - name: QUERATOR_CLUSTER_ADDRESS
      value: '[$(POD_IP)]:2330'
    - name: QUERATOR_CLUSTER_API_ADDRESS
      value: '[$(POD_IP)]:2319'
    - name: QUERATOR_ACCESS_MODE
      value: keys
    - name: QUERATOR_CLUSTER_SECRET
      valueFrom:
        secretKeyRef:
          key: cluster-secret
          name: querator
    - name: QUERATOR_STORAGES_0_URL
      valueFrom:
        secretKeyRef:
          key: database-url
          name: querator
    - name: QUERATOR_ACCESS_ADMIN_KEY
      valueFrom:
        secretKeyRef:
          key: admin-key
          name: querator
    - name: QUERATOR_CLUSTER_MACHINE
      valueFrom:
        fieldRef:
          fieldPath: spec.nodeName
    - name: QUERATOR_API_KEY
      valueFrom:
        secretKeyRef:
          key: admin-key
          name: querator
    image: registry.example.com/querator:0.0.0
    imagePullPolicy: IfNotPresent
    name: querator
    resources:
      limits:
        memory: 1Gi
      requests:
        cpu: 100m
        memory: 128Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /etc/querator/config
      name: config
      readOnly: true
    - mountPath: /var/lib/querator
      name: data
    - mountPath: /tmp
      name: tmp
  enableServiceLinks: false
  restartPolicy: Never
  securityContext:
    fsGroup: 10001
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  terminationGracePeriodSeconds: 60
  volumes:
  - downwardAPI:
      items:
      - fieldRef:
          fieldPath: metadata.annotations['querator/settings']
        path: querator.yaml
    name: config
  - emptyDir: {}
    name: tmp
  - emptyDir: {}
    name: data

