{{- include "querator.checkValues" . }}
{{- include "querator.checkName" . }}
{{- $template := include "querator.podTemplate" . }}
{{- $checksum := sha256sum $template }}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "querator.fullname" .) }}
{{- $liveReplicas := dig "spec" "replicas" 0 $live }}
{{- if or $liveReplicas (dig "status" "replicas" 0 $live) }}
{{- include "querator.checkUpgrade" (dict "root" . "live" $live "checksum" $checksum) }}
{{- end }}
{{- $annotations := dict "querator/cluster" (include "querator.agreed" .) "querator/pod-template" $checksum -}}
apiVersion: apps/v1
kind: StatefulSet
{{- /* helm template does not print NOTES.txt. */}}
{{- include "querator.warnings" . | replace "\n" "\n# " }}
{{ include "querator.metadata" (dict "root" . "annotations" $annotations) }}
spec:
  {{- /* If an upgrade removes this field, Kubernetes scales down to one pod. So it stays if the chart sees a running cluster. */}}
  {{- if or $live (not (and .Values.autoscaling.enabled .Values.autoscaling.omitReplicas)) }}
  replicas: {{ .Values.autoscaling.enabled | ternary (max .Values.autoscaling.minReplicas $liveReplicas) .Values.replicaCount }}
  {{- end }}
  serviceName: {{ include "querator.fullname" . }}-nodes
  {{- /* No seed is ready before most of them run. */}}
  podManagementPolicy: Parallel
  updateStrategy:
    {{- if eq (toString .Values.updateStrategy) "OnDelete" }}
    type: OnDelete
    rollingUpdate: null
    {{- else }}
    type: RollingUpdate
    rollingUpdate: {partition: 0}
    {{- end }}
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "querator.selectorLabels" . | nindent 6 }}
  template:
    {{- $template | nindent 4 }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size | quote }}}
  {{- end }}
