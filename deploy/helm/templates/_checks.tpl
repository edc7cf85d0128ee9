{{/* What all nodes must agree on, so that a rolling update cannot change it. */}}
{{- define "querator.agreed" -}}
{{ .Values.cluster.seeds }} seeds {{ empty .Values.cluster.tls.existingSecret | ternary "without" "with" }} TLS
{{- end }}

{{/* How many seed nodes may be down while the others still form a majority. */}}
{{- define "querator.tolerated" -}}
{{ div (sub (int .Values.cluster.seeds) 1) 2 }}
{{- end }}

{{/* Rejects combinations of values that values.schema.json cannot express. */}}
{{- define "querator.checkValues" -}}
{{- $seeds := int .Values.cluster.seeds }}
{{- $fewest := .Values.autoscaling.enabled | ternary .Values.autoscaling.minReplicas .Values.replicaCount | int }}
{{- $most := .Values.autoscaling.enabled | ternary .Values.autoscaling.maxReplicas .Values.replicaCount | int }}
{{- if and $fewest (lt $fewest $seeds) }}
{{- $key := .Values.autoscaling.enabled | ternary "autoscaling.minReplicas" "replicaCount" }}
{{- fail (printf "%s is %d, but must be cluster.seeds (%d) or more" $key $fewest $seeds) }}
{{- end }}
{{- if lt $most $fewest }}
{{- fail (printf "autoscaling.maxReplicas is %d, but must be autoscaling.minReplicas (%d) or more" $most $fewest) }}
{{- end }}

{{- /* A secret is the value of a secret setting, or the password in a URL, unless it is a variable. */}}
{{- $config := regexReplaceAll "['\"]?\\$\\{\\w+\\}['\"]?|\"\"|: null" (include "querator.config" .) "" }}
{{- range splitList "\n" $config }}
{{- if regexMatch "(?i)(password|secret|(admin|metrics)[-_]key): \\S|://[^/\\s:]*:[^/\\s@]+@|password=[^&;\\s]" . }}
{{- fail (printf "config has a secret in %s, and everybody who may read pods could see it; write ${NAME} in its place, and take NAME from a Secret in extraEnv" (regexFind "\\w[\\w.-]*" .)) }}
{{- end }}
{{- end }}

{{- if and .Values.ingress.enabled (not .Values.ingress.hosts) }}
{{- fail "ingress.enabled needs ingress.hosts" }}
{{- end }}
{{- with .Values.httpRoute }}
{{- if and .enabled (not .parentRefs) }}
{{- fail "httpRoute.enabled needs httpRoute.parentRefs, such as [{name: my-gateway}]" }}
{{- end }}
{{- if and .enabled $.Values.tls.existingSecret (not (or (.backendTLS).caCertificateRefs (.backendTLS).wellKnownCACertificates)) }}
{{- fail "with tls.existingSecret, the Gateway must verify the nodes: set httpRoute.backendTLS.caCertificateRefs or httpRoute.backendTLS.wellKnownCACertificates" }}
{{- end }}
{{- end }}
{{- end }}

{{/* Renders a line for each value that works, but can take the cluster down later. */}}
{{- define "querator.warnings" -}}
{{- $seeds := int .Values.cluster.seeds }}
{{- $most := .Values.autoscaling.enabled | ternary .Values.autoscaling.maxReplicas .Values.replicaCount | int }}
{{- range .Values.extraEnv }}
{{- if has .name (list "QUERATOR_NAME" "QUERATOR_CLUSTER_SEEDS") }}
WARNING: extraEnv sets {{ .name }}, so restarted pods may leave the cluster; use cluster.seeds
{{- end }}
{{- end }}

{{- if gt $seeds 1 }}
{{- if .Values.podDisruptionBudget.enabled }}
{{- $given := toString .Values.podDisruptionBudget.maxUnavailable }}
{{- $evicted := trimSuffix "%" $given | int }}
{{- if hasSuffix "%" $given }}
{{- /* Kubernetes rounds up. */}}
{{- $evicted = div (add (mul $evicted $most) 99) 100 }}
{{- end }}
{{- if gt $evicted (include "querator.tolerated" . | int) }}
WARNING: podDisruptionBudget.maxUnavailable allows {{ $evicted }} evictions at once, which can stop a majority of the {{ $seeds }} seed nodes; set it to {{ include "querator.tolerated" . }}
{{- end }}
{{- end }}

{{- $waits := false }}
{{- range pick .Values "startupProbe" "readinessProbe" }}
{{- if and . (or .exec (eq (dig "httpGet" "path" "" .) "/health/ready")) }}
{{- $waits = true }}
{{- end }}
{{- end }}
{{- if not $waits }}
WARNING: startupProbe or readinessProbe must check /health/ready; otherwise an update stops the next seed node before the previous one has rejoined
{{- end }}
{{- end }}
{{- end }}

{{/* Rejects an upgrade that renames the running StatefulSet. Helm would delete it, and all its pods with it. */}}
{{- define "querator.checkName" -}}
{{- $name := include "querator.fullname" . }}
{{- $chart := printf "^%s-\\d+\\.\\d+\\.\\d+" (regexQuoteMeta .Chart.Name) }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (regexMatch $chart (get $labels "helm.sh/chart")) }}
{{- if ne .metadata.name $name }}
{{- if or .spec.replicas .status.replicas }}
{{- fail (printf "a running cluster cannot be renamed from %s to %s: first stop all nodes with replicaCount=0" .metadata.name $name) }}
{{- end }}
{{- else if ne (get $labels "app.kubernetes.io/name") (include "querator.name" $) }}
{{- fail (printf "nameOverride cannot be changed, because the selector of the StatefulSet %s is immutable" $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Rejects an upgrade that would take down a majority of the running seed nodes.
Takes a dict of root, live (the StatefulSet in the cluster) and checksum (of the new pod template). */}}
{{- define "querator.checkUpgrade" -}}
{{- $root := .root }}
{{- $values := .root.Values }}
{{- $wanted := include "querator.agreed" $root }}
{{- $running := dig "metadata" "annotations" "querator/cluster" $wanted .live }}
{{- if ne $running $wanted }}
{{- fail (printf "a running cluster cannot change from %s to %s: first stop all nodes with replicaCount=0" $running $wanted) }}
{{- end }}

{{- $changed := ne .checksum (dig "metadata" "annotations" "querator/pod-template" "" .live) }}
{{- $rolls := and (ne (toString $values.updateStrategy) "OnDelete") (or $changed (eq .live.spec.updateStrategy.type "OnDelete")) }}
{{- if and $rolls (or $values.autoscaling.enabled $values.replicaCount) }}
{{- /* The controller replaces pods from the highest ordinal down. It waits for the pods above, but ignores those below. */}}
{{- $down := list }}
{{- range until (int $values.cluster.seeds) }}
{{- $name := printf "%s-%d" $.live.metadata.name . }}
{{- if not (lookup "v1" "Pod" $root.Release.Namespace $name | include "querator.isReady") }}
{{- $down = append $down $name }}
{{- else if and $down (ge (len $down) (include "querator.tolerated" $root | int)) }}
{{- fail (printf "this upgrade would restart %s while other seed nodes are not ready (%s), which would leave no majority. Wait until they are ready. If they need this upgrade to recover, set updateStrategy=OnDelete and delete their pods" $name (join ", " $down)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes a pod, or an empty dict if it does not exist. Renders nothing unless the pod is ready and not terminating. */}}
{{- define "querator.isReady" -}}
{{- if not (dig "metadata" "deletionTimestamp" "" .) }}
{{- range dig "status" "conditions" list . }}
{{- if and (eq .type "Ready") (eq .status "True") }}ready{{ end }}
{{- end }}
{{- end }}
{{- end }}
