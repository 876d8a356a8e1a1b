{{- $name := include "quorate.fullname" . }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int }}
{{- /* Fewer than three nodes never pass. The job has the new TLS settings, so it cannot reach nodes that have other ones. */}}
{{- $certificate := lookup "v1" "ConfigMap" .Release.Namespace $name | dig "data" "QUORATE_TLS_CERT" "" }}
{{- $keepsTls := eq $certificate (include "quorate.clientOptions" . | fromYaml | dig "QUORATE_TLS_CERT" "") }}
{{- if and (ge $running 3) $keepsTls -}}
# Kubernetes restarts the pod with the highest ordinal even while another pod is not ready, so the upgrade waits until a member can stop.
# To repair a cluster that does not pass, use `helm upgrade --no-hooks`.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-check
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    spec: {{- include "quorate.commandPod" (dict "root" . "script" (print "quorate member check --wait 3m" (include "quorate.unlessUnauthenticated" .))) | nindent 6 }}
{{- end }}
