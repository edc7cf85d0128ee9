{{- define "querator.name" -}}
{{ default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* At most 52 characters: Kubernetes adds 11 to the name of a StatefulSet for a label. */}}
{{- define "querator.fullname" -}}
{{- $name := include "querator.name" . }}
{{- $full := contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name) }}
{{- default $full .Values.fullnameOverride | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "querator.releaseLabels" -}}
app.kubernetes.io/name: {{ include "querator.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "querator.selectorLabels" -}}
{{ include "querator.releaseLabels" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "querator.labels" -}}
{{ include "querator.releaseLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Takes a dict of root and, if need be, name or suffix, labels and annotations. */}}
{{- define "querator.metadata" -}}
metadata:
  name: {{ .name | default (print (include "querator.fullname" .root) (.suffix | default "")) }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels:
    {{- merge (include "querator.labels" .root | fromYaml) (.labels | default dict) | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{- define "querator.serviceAccountName" -}}
{{ .Values.serviceAccount.name | default (.Values.serviceAccount.create | ternary (include "querator.fullname" .) "default") }}
{{- end }}

{{- define "querator.scheme" -}}
{{ empty .Values.tls.existingSecret | ternary "http" "https" }}
{{- end }}

{{- define "querator.url" -}}
{{ include "querator.scheme" . }}://{{ include "querator.fullname" . }}.{{ .Release.Namespace }}.svc:{{ .Values.service.port }}
{{- end }}

{{/* What the pods of the nodes and that of the test have in common. */}}
{{- define "querator.pod" -}}
serviceAccountName: {{ include "querator.serviceAccountName" . }}
automountServiceAccountToken: false
{{- /* The variables of a Service called querator would look like settings. */}}
enableServiceLinks: false
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- include "querator.given" (pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "dnsPolicy" "dnsConfig") }}
{{- end }}

{{/* Likewise their containers. */}}
{{- define "querator.container" -}}
{{- $repository := required "set image.repository to where you have pushed the image" .Values.image.repository -}}
image: {{ printf "%s:%v" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/* The list of extraObjects, with their templates rendered. */}}
{{- define "querator.extraObjects" -}}
{{- $objects := list }}
{{- range .Values.extraObjects }}
{{- $objects = append $objects (tpl (kindIs "string" . | ternary . (toYaml .)) $ | fromYaml) }}
{{- end }}
{{- toYaml $objects }}
{{- end }}

{{/* The entries of a dict that are not empty, each on a new line. */}}
{{- define "querator.given" -}}
{{- range $key, $value := . }}
{{- if $value }}
{{ dict $key $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}
