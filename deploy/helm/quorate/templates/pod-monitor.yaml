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
    - port: http
      interval: 15s
      {{- with .Values.options.QUORATE_HTTP_TLS_CERT }}
      {{- /* Prometheus connects to a pod's address, which no certificate lists. The chart's jobs rely on this name too. */}}
      {{- $tls := dict "serverName" (include "quorate.nodes" (dict "name" $name "from" 0 "to" 1 "format" "HOST")) }}
      {{- if hasPrefix "/tls/" . }}
      {{- $_ := set $tls "ca" (dict "secret" (dict "name" (include "quorate.clientSecret" $) "key" "ca.crt")) }}
      {{- end }}
      {{- range $field, $value := $.Values.podMonitorTls }}{{ $_ := set $tls $field $value }}{{ end }}
      {{- if not (or (hasPrefix "/tls/" .) $.Values.podMonitorTls) }}
      {{- fail (printf "the PodMonitor cannot verify %s, which is not the client port's certificate: set podMonitorTls.ca and podMonitorTls.serverName" .) }}
      {{- end }}
      {{- if and $.Values.options.QUORATE_HTTP_TLS_CA (not $tls.cert) }}
      {{- fail "with QUORATE_HTTP_TLS_CA, Prometheus needs a client certificate: set podMonitorTls.cert and podMonitorTls.keySecret" }}
      {{- end }}
      scheme: https
      tlsConfig: {{ toJson $tls }}
      {{- end }}
{{- end }}
