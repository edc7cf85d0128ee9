{{- range (include "querator.extraObjects" . | fromYamlArray) }}
---
{{ toYaml . }}
{{- end }}
