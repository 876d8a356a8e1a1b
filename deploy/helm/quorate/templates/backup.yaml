{{- define "quorate.backupScript" -}}
file=/backup/quorate-$(date -u +%Y%m%dT%H%M%SZ).quorate
quorate backup create "$file" && quorate backup verify "$file"
{{- end }}

{{- if (.Values.backup).existingSecret }}
{{- $pod := include "quorate.commandPod" (dict "root" . "script" (include "quorate.backupScript" .)) | fromYaml }}
{{- $create := first $pod.containers }}
{{- $_ := set $create "volumeMounts" (append ($create.volumeMounts | default list) (dict "name" "backup" "mountPath" "/backup")) }}
apiVersion: batch/v1
kind: CronJob
metadata:
  # The name of a CronJob has at most 52 characters.
  name: {{ include "quorate.fullname" . | trunc 45 | trimSuffix "-" }}-backup
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  {{- /* The defaults are here, because `helm upgrade --reuse-values` ignores new ones in values.yaml. */}}
  schedule: {{ .Values.backup.schedule | default "0 */6 * * *" | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that hangs must fail, or it would silently prevent all later ones. The cluster retains a backup's revision for an hour.
      activeDeadlineSeconds: 7200
      template:
        metadata: {{- include "quorate.commandMetadata" (dict "root" .) | nindent 10 }}
        spec:
          {{- omit $pod "containers" "volumes" | toYaml | nindent 10 }}
          # The upload starts only if the backup is complete and verified.
          initContainers: {{- list $create | toYaml | nindent 12 }}
          containers:
            - name: upload
              image: {{ .Values.backup.image | default "docker.io/rclone/rclone:1.73.3" | quote }}
              # Unlike `sync`, `copy` deletes nothing in the bucket. It compares the size and checksum of what has arrived.
              command: [rclone, copy, /backup, "backups:", --verbose, --immutable, --error-on-no-transfer]
              env:
                - { name: RCLONE_CONFIG, value: /rclone/rclone.conf }
              resources: {{ toJson $create.resources }}
              securityContext: {{ toJson $create.securityContext }}
              volumeMounts:
                - { name: backup, mountPath: /backup, readOnly: true }
                - { name: rclone, mountPath: /rclone, readOnly: true }
          volumes:
            {{- range $pod.volumes }}
            - {{ toJson . }}
            {{- end }}
            - { name: backup, emptyDir: {} }
            - name: rclone
              secret: { secretName: {{ quote .Values.backup.existingSecret }}, defaultMode: 0440 }
{{- end }}
