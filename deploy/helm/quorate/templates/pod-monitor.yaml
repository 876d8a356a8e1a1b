{{- $name := include "quorate.fullname" . -}}
{{- if .Values.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - { port: http, interval: 15s }
{{- end }}
