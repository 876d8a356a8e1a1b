{{- /*
These secrets are hooks, so they do not belong to the release: like the volumes, they outlast `helm uninstall`, and a rollback does not
bring back a token that was replaced. Each is written only if it is missing.
*/}}
{{- define "quorate.generatedSecret" -}}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  labels: {{- include "quorate.labels" .root | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
{{- end }}

{{- $name := include "quorate.fullname" . }}
{{- $namespace := .Release.Namespace }}
{{- if include "quorate.generates" (dict "root" . "part" "tls") }}
{{- /* A wildcard does not match a name as short as POD.SERVICE, so each pod that `replicas` allows is listed. */}}
{{- $pods := include "quorate.nodes" (dict "name" $name "from" 0 "to" 16 "format" "HOST") | splitList "," }}
{{- $hosts := concat $pods (list "localhost" $name (print $name "." $namespace)) }}
{{- range list $name (printf "*.%s-peers" $name) }}
{{- $hosts = concat $hosts (list (printf "%s.%s.svc" . $namespace) (printf "%s.%s.svc.cluster.local" . $namespace)) }}
{{- end }}
{{- range $secret := list (include "quorate.clientSecret" .) (include "quorate.peerSecret" .) }}
{{- if not (lookup "v1" "Secret" $namespace $secret) }}
{{- /* Each port has its own CA, whose key is discarded. */}}
{{- $ca := genCA (trunc 64 $secret) 3650 }}
{{- $own := genSignedCert "Quorate node" (list "127.0.0.1") $hosts 3650 $ca }}
{{ include "quorate.generatedSecret" (dict "root" $ "name" $secret) }}
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $own.Cert }}
  tls.key: {{ b64enc $own.Key }}
{{- end }}
{{- end }}
{{- end }}

{{- $secret := include "quorate.tokenSecret" . }}
{{- if and (include "quorate.generates" (dict "root" . "part" "token")) (not (lookup "v1" "Secret" $namespace $secret)) }}
{{ include "quorate.generatedSecret" (dict "root" . "name" $secret) }}
data:
  {{ include "quorate.tokenKey" . | quote }}: {{ randAlphaNum 64 | b64enc }}
{{- end }}
