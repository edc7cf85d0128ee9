{{/* The file of settings. An empty variable counts as not set: without a url here that nodes refuse, an empty entry in the
Secret would give them an embedded database that is gone with the pod. */}}
{{- define "querator.config" -}}
{{- $config := deepCopy (.Values.config | default dict) }}
{{- $storages := $config.storages | default (list dict) }}
{{- $_ := set (first $storages) "url" "missing-in-the-secret" }}
{{- set $config "storages" $storages | toYaml }}
{{- end }}

{{/* Takes a list of the variable, the Secret and its entry. */}}
{{- define "querator.secretVariable" -}}
- name: {{ index . 0 }}
  valueFrom:
    secretKeyRef: {name: {{ index . 1 | quote }}, key: {{ index . 2 | quote }}}
{{- end }}

{{/* The variables of a node, which go before the file. */}}
{{- define "querator.env" -}}
{{- $name := include "querator.fullname" . }}
{{- $database := .Values.database }}
{{- $seeds := list }}
{{- range until (int .Values.cluster.seeds) }}
{{- $seeds = append $seeds (printf "%s-%d=%s-seed-%d:2330" $name . $name .) }}
{{- end -}}
- name: POD_IP
  valueFrom:
    fieldRef: {fieldPath: status.podIP}
- name: QUERATOR_NAME
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- {name: QUERATOR_CONFIG, value: /etc/querator/config/querator.yaml}
- {name: QUERATOR_CLUSTER_SEEDS, value: {{ join "," $seeds | quote }}}
- {name: QUERATOR_CLUSTER_LISTEN, value: ":2330"}
- {name: QUERATOR_CLUSTER_ADDRESS, value: "[$(POD_IP)]:2330"}
- {name: QUERATOR_CLUSTER_API_ADDRESS, value: "[$(POD_IP)]:2319"}
- {name: QUERATOR_ACCESS_MODE, value: {{ .Values.access.mode }}}
{{ include "querator.secretVariable" (list "QUERATOR_CLUSTER_SECRET" .Values.cluster.existingSecret .Values.cluster.secretKey) }}
{{- with .Values.cluster.acceptedSecretKey }}
{{ include "querator.secretVariable" (list "QUERATOR_CLUSTER_ACCEPTED_SECRET" $.Values.cluster.existingSecret .) }}
{{- end }}
{{ include "querator.secretVariable" (list "QUERATOR_STORAGES_0_URL" $database.existingSecret $database.urlKey) }}
{{- with $database.userKey }}
{{ include "querator.secretVariable" (list "QUERATOR_STORAGES_0_USER" $database.existingSecret .) }}
{{- end }}
{{- with $database.passwordKey }}
{{ include "querator.secretVariable" (list "QUERATOR_STORAGES_0_PASSWORD" $database.existingSecret .) }}
{{- end }}
{{- if eq .Values.access.mode "keys" }}
{{ include "querator.secretVariable" (list "QUERATOR_ACCESS_ADMIN_KEY" .Values.access.existingSecret .Values.access.adminKeyKey) }}
{{- end }}
{{- with .Values.access.metricsKeyKey }}
{{ include "querator.secretVariable" (list "QUERATOR_ACCESS_METRICS_KEY" $.Values.access.existingSecret .) }}
{{- end }}
{{- if .Values.tls.existingSecret }}
- {name: QUERATOR_TLS_CERTIFICATE, value: /etc/querator/tls/tls.crt}
- {name: QUERATOR_TLS_KEY, value: /etc/querator/tls/tls.key}
{{- end }}
{{- if .Values.cluster.tls.existingSecret }}
- {name: QUERATOR_CLUSTER_TLS_CERTIFICATE, value: /etc/querator/cluster-tls/tls.crt}
- {name: QUERATOR_CLUSTER_TLS_KEY, value: /etc/querator/cluster-tls/tls.key}
- {name: QUERATOR_CLUSTER_TLS_AUTHORITY, value: /etc/querator/cluster-tls/ca.crt}
{{- end }}
{{- /* Server-side apply rejects a variable that is listed twice. */}}
{{- $extra := dict }}
{{- range .Values.extraEnv }}
{{- $_ := set $extra .name true }}
{{- end }}
{{- if not $extra.QUERATOR_CLUSTER_MACHINE }}
- name: QUERATOR_CLUSTER_MACHINE
  valueFrom:
    fieldRef: {fieldPath: spec.nodeName}
{{- end }}
{{- /* For commands that are run with kubectl exec. */}}
{{- if and (eq .Values.access.mode "keys") (not $extra.QUERATOR_API_KEY) }}
{{ include "querator.secretVariable" (list "QUERATOR_API_KEY" .Values.access.existingSecret .Values.access.adminKeyKey) }}
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}
