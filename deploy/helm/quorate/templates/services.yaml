{{- $name := include "quorate.fullname" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  selector: {{- include "quorate.labels" . | nindent 4 }}
  ports:
    - { name: client, port: 7400, targetPort: client }
    {{- if .Values.etcd }}
    - { name: etcd, port: 7403, targetPort: etcd }
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must resolve each other before a new cluster can become ready.
  publishNotReadyAddresses: true
  selector: {{- include "quorate.labels" . | nindent 4 }}
  ports:
    - { name: client, port: 7400, targetPort: client }
    - { name: peer, port: 7401, targetPort: peer }
    - { name: http, port: 7402, targetPort: http }
    {{- if .Values.etcd }}
    - { name: etcd, port: 7403, targetPort: etcd }
    {{- end }}
