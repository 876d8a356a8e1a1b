{{- /* The memory of a node in MiB, which determines its heap and store limits. */}}
{{- define "quorate.memory" -}}
{{- $given := .Values.resources | default dict | dig "limits" "memory" (printf "%dMi" (int .Values.memoryMebibytes)) | toString }}
{{- $unit := regexFind "[A-Za-z]*$" $given }}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $mebibytes := divf (mulf (trimSuffix $unit $given) (get $units $unit)) 1048576 | int }}
{{- if lt $mebibytes 512 }}
{{- fail (printf "resources.limits.memory is %s, but a node needs at least 512Mi" $given) }}
{{- end }}
{{- $mebibytes }}
{{- end }}

{{- /* The options of the command line, in a node's pod and in the chart's jobs. */}}
{{- define "quorate.clientOptions" -}}
QUORATE_ENDPOINTS: {{ include "quorate.nodes" (dict "name" (include "quorate.fullname" .) "from" 0 "to" .Values.founders "format" "HOST:7400") }}
{{- if .Values.tlsSecret }}
QUORATE_TLS_CA: /tls/ca.crt
QUORATE_TLS_CERT: /tls/quorate.crt
QUORATE_TLS_KEY: /tls/quorate.key
{{- else if include "quorate.clientSecret" . }}
QUORATE_TLS_CA: /tls/ca.crt
QUORATE_TLS_CERT: /tls/tls.crt
QUORATE_TLS_KEY: /tls/tls.key
{{- else }}
QUORATE_TLS: "off"
{{- end }}
{{- end }}

{{- define "quorate.tokenVariable" -}}
{ name: QUORATE_TOKEN, valueFrom: { secretKeyRef: { name: {{ include "quorate.tokenSecret" . | quote }}, key: {{ include "quorate.tokenKey" . | quote }} } } }
{{- end }}

{{- /* The options of a node that do not depend on `replicas`. */}}
{{- define "quorate.options" -}}
{{- $memory := include "quorate.memory" . | int -}}
QUORATE_INITIAL_CLUSTER: {{ include "quorate.nodes" (dict "name" (include "quorate.fullname" .) "from" 0 "to" .Values.founders "format" "NODE=HOST:7401") }}
QUORATE_CLUSTER_TOKEN: {{ .Values.clusterToken | quote }}
QUORATE_AUTO_REPLACE: "on"
QUORATE_CONSOLE: "off"
QUORATE_SPACE_BYTES_MAX: {{ .Values.storeMebibytes | default (max (div (sub $memory 512) 3) (div (add $memory 7) 8)) | mul 1048576 | quote }}
NODE_OPTIONS: --max-old-space-size={{ div (mul $memory 3) 4 }}
{{- with .Values.leaderZone }}
QUORATE_LEADER_ZONE: {{ quote . }}
{{- end }}
{{- if .Values.tlsSecret }}
QUORATE_CLIENT_TLS_CERT: /tls/quorate.crt
QUORATE_CLIENT_TLS_KEY: /tls/quorate.key
QUORATE_CLIENT_TLS_CA: /tls/ca.crt
QUORATE_CLIENT_TLS_CRL: /tls/ca.crl
QUORATE_PEER_TLS_CERT: /tls/quorate-peer.crt
QUORATE_PEER_TLS_KEY: /tls/quorate-peer.key
QUORATE_PEER_TLS_CA: /tls/peer-ca.crt
QUORATE_PEER_TLS_CRL: /tls/peer-ca.crl
{{- else if include "quorate.clientSecret" . }}
QUORATE_CLIENT_TLS_CERT: /tls/tls.crt
QUORATE_CLIENT_TLS_KEY: /tls/tls.key
{{- if (.Values.tls).requireClientCertificates }}
QUORATE_CLIENT_TLS_CA: /tls/ca.crt
{{- end }}
{{- end }}
{{- if include "quorate.peerSecret" . }}
QUORATE_PEER_TLS_CERT: /peer-tls/tls.crt
QUORATE_PEER_TLS_KEY: /peer-tls/tls.key
QUORATE_PEER_TLS_CA: /peer-tls/ca.crt
{{- end }}
{{- if include "quorate.tokenSecret" . }}
QUORATE_ROOT_TOKEN_FILE: /auth/{{ include "quorate.tokenKey" . }}
{{- end }}
{{- if .Values.insecure }}
QUORATE_INSECURE: "true"
{{- end }}
{{ include "quorate.clientOptions" . }}
{{- end }}
