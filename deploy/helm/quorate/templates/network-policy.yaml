{{- $name := include "quorate.fullname" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: client }, { port: http }{{ if .Values.etcd }}, { port: etcd }{{ end }}]
    - ports: [{ port: peer }]
      from:
        - podSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
