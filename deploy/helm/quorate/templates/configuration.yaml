{{- $name := include "quorate.fullname" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  {{- $generated := dict }}
  {{- range list "tls" "token" }}
  {{- if include "quorate.generates" (dict "root" $ "part" .) }}{{ $_ := set $generated (print "quorate/generated-" .) "true" }}{{ end }}
  {{- end }}
  {{- with $generated }}
  annotations: {{ toJson . }}
  {{- end }}
data:
  {{- mergeOverwrite (include "quorate.options" . | fromYaml) (.Values.options | default dict) | toYaml | nindent 2 }}
  QUORATE_ADDED_MEMBERS: {{ include "quorate.nodes" (dict "name" $name "from" .Values.founders "to" (include "quorate.replicas" .) "format" "NODE=HOST:7401") | quote }}
  {{- if and (include "quorate.hasFormed" .) (not (hasKey (.Values.options | default dict) "QUORATE_INITIAL_CLUSTER_STATE")) }}
  QUORATE_INITIAL_CLUSTER_STATE: existing
  {{- end }}
