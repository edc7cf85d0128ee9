{{/* The affinity and the topology spread constraints of the nodes' pods. */}}
{{- define "querator.placement" -}}
{{- $nodes := dict "matchLabels" (include "querator.selectorLabels" . | fromYaml) }}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- $separation := include "querator.separation" . | fromYaml }}
{{- $constraints := compact (list $separation) }}
{{- range .Values.topologySpreadConstraints }}
{{- /* A patch, as Helm 3 sends it, would merge two constraints with the same key. */}}
{{- if ne .topologyKey (get $separation "topologyKey") }}
{{- $constraints = append $constraints (set (deepCopy .) "labelSelector" (.labelSelector | default $nodes)) }}
{{- else if not $affinity.podAntiAffinity }}
{{- /* This spreads the pods that are not seed nodes, in place of the replaced constraint. */}}
{{- $term := dict "weight" 100 "podAffinityTerm" (dict "topologyKey" .topologyKey "labelSelector" $nodes) }}
{{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $term)) }}
{{- end }}
{{- end }}
{{- include "querator.given" (dict "affinity" $affinity "topologySpreadConstraints" $constraints) }}
{{- end }}

{{/* The constraint for cluster.separate. It counts only seed nodes, so it does not limit the number of other pods, as a
required anti-affinity would. With minDomains at the number of seed nodes, maxSkew is the most that one machine or zone gets. */}}
{{- define "querator.separation" -}}
{{- $separate := .Values.cluster.separate | default "machines" }}
{{- if ne $separate "none" }}
{{- if eq $separate "zones" }}
topologyKey: topology.kubernetes.io/zone
maxSkew: {{ include "querator.tolerated" . | max 1 }}
{{- else }}
topologyKey: kubernetes.io/hostname
maxSkew: 1
{{- end }}
minDomains: {{ .Values.cluster.seeds }}
whenUnsatisfiable: DoNotSchedule
labelSelector:
  matchExpressions:
    - key: statefulset.kubernetes.io/pod-name
      operator: In
      values:
        {{- range until (int .Values.cluster.seeds) }}
        - {{ include "querator.fullname" $ }}-{{ . }}
        {{- end }}
{{- end }}
{{- end }}
