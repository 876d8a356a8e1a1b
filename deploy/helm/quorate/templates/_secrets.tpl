{{- /*
Not empty if the chart provides `.part`, which is "tls" or "token". It does so for a new installation that was given none, and from then on.
A running cluster never gets one by an upgrade, which would cut off its clients. Nor does a chart that is only rendered, as by Argo CD:
it finds nothing in Kubernetes, so it would replace the secrets each time.
*/}}
{{- define "quorate.generates" -}}
{{- $values := .root.Values }}
{{- $tls := $values.tls | default dict }}
{{- $hasTls := or $values.tlsSecret $tls.clientSecret $tls.peerSecret }}
{{- $hasAuth := or $values.tlsSecret $tls.requireClientCertificates ($values.auth).existingSecret }}
{{- if not (eq .part "tls" | ternary $hasTls $hasAuth) }}
{{- with lookup "v1" "ConfigMap" .root.Release.Namespace (include "quorate.fullname" .root) }}
{{- dig "metadata" "annotations" (print "quorate/generated-" $.part) "" . }}
{{- else }}
{{- /* With a connection, even an empty list is an object. */}}
{{- if and (not (include "quorate.isInsecure" .root)) (lookup "apps/v1" "StatefulSet" .root.Release.Namespace "") }}true{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Not empty if the nodes may serve without TLS or authentication. */}}
{{- define "quorate.isInsecure" -}}
{{- if or .Values.insecure (has ((.Values.options).QUORATE_INSECURE | default "" | lower) (list "true" "on")) }}true{{ end }}
{{- end }}

{{- /* The names of the secrets in use, each empty if there is none. */}}
{{- define "quorate.clientSecret" -}}
{{- if include "quorate.generates" (dict "root" . "part" "tls") }}{{ include "quorate.fullname" . }}-client-tls
{{- else }}{{ .Values.tlsSecret | default (.Values.tls).clientSecret | default "" }}{{ end }}
{{- end }}

{{- define "quorate.peerSecret" -}}
{{- if include "quorate.generates" (dict "root" . "part" "tls") }}{{ include "quorate.fullname" . }}-peer-tls
{{- else }}{{ (.Values.tls).peerSecret | default "" }}{{ end }}
{{- end }}

{{- define "quorate.tokenSecret" -}}
{{- if include "quorate.generates" (dict "root" . "part" "token") }}{{ include "quorate.fullname" . }}-root
{{- else }}{{ (.Values.auth).existingSecret | default "" }}{{ end }}
{{- end }}

{{- define "quorate.tokenKey" -}}
{{- (.Values.auth).key | default "token" }}
{{- end }}
