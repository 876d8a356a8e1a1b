apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  QUORATE_INITIAL_CLUSTER: {{ include "quorate.founders" (dict "root" . "format" "NODE=NODE.RELEASE-peers:7401") }}
  QUORATE_ENDPOINTS: {{ include "quorate.founders" (dict "root" . "format" "NODE.RELEASE-peers:7400") }}
  QUORATE_CLUSTER_TOKEN: {{ .Values.clusterToken | quote }}
  {{- if not (hasKey .Values.options "QUORATE_CONSOLE") }}
  QUORATE_CONSOLE: "off"
  {{- end }}
  QUORATE_SPACE_BYTES_MAX: {{ .Values.storeMebibytes | default (max (div (sub .Values.memoryMebibytes 512) 3) (div (add .Values.memoryMebibytes 7) 8)) | mul 1048576 | quote }}
  NODE_OPTIONS: --max-old-space-size={{ div (mul .Values.memoryMebibytes 3) 4 }}
  {{- if .Values.tlsSecret }}
  QUORATE_CLIENT_TLS_CERT: /tls/quorate.crt
  QUORATE_CLIENT_TLS_KEY: /tls/quorate.key
  QUORATE_CLIENT_TLS_CA: /tls/ca.crt
  QUORATE_CLIENT_TLS_CRL: /tls/ca.crl
  QUORATE_PEER_TLS_CERT: /tls/quorate-peer.crt
  QUORATE_PEER_TLS_KEY: /tls/quorate-peer.key
  QUORATE_PEER_TLS_CA: /tls/peer-ca.crt
  QUORATE_PEER_TLS_CRL: /tls/peer-ca.crl
  QUORATE_TLS_CA: /tls/ca.crt
  QUORATE_TLS_CERT: /tls/quorate.crt
  QUORATE_TLS_KEY: /tls/quorate.key
  {{- end }}
  {{- range $name, $value := .Values.options }}
  {{ $name }}: {{ $value | quote }}
  {{- end }}
