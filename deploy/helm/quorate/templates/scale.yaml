{{- if include "quorate.runsHooks" . }}
{{- $name := include "quorate.fullname" . }}
{{- $replicas := include "quorate.replicas" . }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $size := dig "metadata" "annotations" "quorate/members" (dig "spec" "replicas" $replicas $installed) $installed | int }}
{{- $isResized := and (gt $size 0) (ne $size (int $replicas)) -}}
# Changes the members before the pods, so that a node that is about to stop no longer counts towards the quorum.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-scale
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback{{ if $isResized }},pre-upgrade{{ end }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  # Below Helm's default timeout: the job must not remove members after Helm has given up.
  activeDeadlineSeconds: 240
  template:
    spec: {{- include "quorate.commandPod" (dict "root" . "args" (list "member" "scale" $name $replicas)) | nindent 6 }}
{{- end }}
