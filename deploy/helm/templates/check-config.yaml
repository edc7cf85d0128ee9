{{- /* A hook that runs --check-config in a copy of the nodes' pod, so that wrong settings never reach the StatefulSet.
It must not hold up a rollback or a stop of all nodes. Argo CD would run it before the first sync, when a Secret may not exist yet,
so it is rendered only for an upgrade by Helm. */}}
{{- if and .Release.IsUpgrade (or .Values.autoscaling.enabled .Values.replicaCount) }}
{{- $name := print (include "querator.fullname" .) "-check" }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $objects := include "querator.extraObjects" . | fromYamlArray }}
{{- $pod := include "querator.podTemplate" . | fromYaml }}

{{- /* The pod must fit beside the nodes, so it requests little and follows only the rules that choose machines. */}}
{{- $node := first $pod.spec.containers }}
{{- $container := omit $node "ports" "startupProbe" "livenessProbe" "readinessProbe" }}
{{- $_ := set $container "args" (list "--check-config") }}
{{- $_ := set $container "resources" (set (pick ($node.resources | default dict) "limits") "requests" (dict "cpu" "100m" "memory" "128Mi")) }}
{{- $spec := omit $pod.spec "affinity" "topologySpreadConstraints" }}
{{- with ($pod.spec.affinity).nodeAffinity }}
{{- $_ := set $spec "affinity" (dict "nodeAffinity" .) }}
{{- end }}
{{- $_ := set $spec "containers" (list $container) }}
{{- $_ := set $spec "restartPolicy" "Never" }}
{{- if .Values.persistence.enabled }}
{{- $_ := set $spec "volumes" (append $spec.volumes (dict "name" "data" "emptyDir" dict)) }}
{{- end }}

{{- /* The chart's own selectors need the component "node". Every other label stays unless the user's rules or objects may select it. */}}
{{- $labels := dict "app.kubernetes.io/component" "check" }}
{{- $selectors := toJson (list .Values.affinity .Values.topologySpreadConstraints) }}
{{- range $objects }}
{{- $selectors = print $selectors (dig "spec" "selector" "" . | toJson) }}
{{- end }}
{{- range $key, $value := omit $pod.metadata.labels "app.kubernetes.io/component" }}
{{- if not (contains (quote $key) $selectors) }}
{{- $_ := set $labels $key $value }}
{{- end }}
{{- end }}

{{- /* An injected sidecar would keep the pod from ending. Vault's agent still writes its files first. */}}
{{- $_ := set $labels "sidecar.istio.io/inject" "false" }}
{{- $annotations := dict "linkerd.io/inject" "disabled" "vault.hashicorp.com/agent-pre-populate-only" "true" "helm.sh/hook-output-log-policy" "hook-failed" }}

{{- /* Helm applies the release's own objects only after the hook. So the pod does without a new ServiceAccount,
and gets copies of the ConfigMaps and Secrets that it uses from extraObjects. */}}
{{- if and .Values.serviceAccount.create (not (lookup "v1" "ServiceAccount" .Release.Namespace $spec.serviceAccountName)) }}
{{- $_ := unset $spec "serviceAccountName" }}
{{- end }}
{{- $sources := $spec.volumes }}
{{- range $spec.volumes }}
{{- $sources = concat $sources (dig "projected" "sources" list .) }}
{{- end }}
{{- range $container.env }}
{{- $sources = append $sources (.valueFrom | default dict) }}
{{- end }}
{{- range $spec.imagePullSecrets }}
{{- $sources = append $sources (dict "secret" .) }}
{{- end }}
{{- $fields := dict "ConfigMap" (list "configMap" "configMapKeyRef") "Secret" (list "secret" "secretKeyRef") }}
{{- $copyHook := merge (dict "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed") $hook }}
{{- range $object := $objects }}
{{- if and (hasKey $fields (toString .kind)) (eq (.metadata.namespace | default $.Release.Namespace) $.Release.Namespace) }}
{{- $copy := printf "%s-%s" $name .metadata.name }}
{{- $isUsed := false }}
{{- range $source := $sources }}
{{- range $field := get $fields $object.kind }}
{{- with get $source $field }}
{{- $key := hasKey . "secretName" | ternary "secretName" "name" }}
{{- if eq (get . $key) $object.metadata.name }}
{{- $_ := set . $key $copy }}
{{- $isUsed = true }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if $isUsed }}
---
{{ omit $object "metadata" | toYaml }}
{{ include "querator.metadata" (dict "root" $ "name" $copy "annotations" $copyHook) }}
{{- end }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
  annotations:
    {{- merge $annotations $hook $pod.metadata.annotations | toYaml | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
