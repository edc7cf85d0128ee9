{{- if .Values.metrics.serviceMonitor.enabled -}}
{{- $endpoint := merge dict .Values.metrics.serviceMonitor.endpoint (dict "port" "http" "scheme" (include "querator.scheme" .)) -}}
{{- with .Values.access.metricsKeyKey -}}
{{- $endpoint = merge $endpoint (dict "authorization" (dict "credentials" (dict "name" $.Values.access.existingSecret "key" .))) -}}
{{- end -}}
{{- $public := regexMatch "metrics[-_]need[-_]key: \"?(false|no)" (include "querator.config" .) -}}
{{- if and (eq .Values.access.mode "keys") (not (or $public $endpoint.authorization $endpoint.bearerTokenSecret)) -}}
{{- fail "Prometheus needs a key: add one to the Secret, and name its entry in access.metricsKeyKey" -}}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "querator.metadata" (dict "root" . "labels" .Values.metrics.serviceMonitor.labels) }}
spec:
  selector:
    matchLabels:
      {{- include "querator.selectorLabels" . | nindent 6 }}
  endpoints:
    {{- list $endpoint | toYaml | nindent 4 }}
{{- end }}
