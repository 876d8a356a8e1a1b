{{- /* The spec of a pod that runs `quorate` with `args` against the cluster. */}}
{{- define "quorate.commandPod" -}}
{{- $values := .root.Values }}
{{- $tlsSecret := $values.tlsSecret | default ($values.tls).clientSecret -}}
restartPolicy: Never
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  seccompProfile: { type: RuntimeDefault }
containers:
  - name: quorate
    image: {{ include "quorate.image" .root }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    args: {{ toJson .args }}
    env:
      - { name: QUORATE_TIMEOUT, value: 45s }
      {{- range $name, $value := include "quorate.clientOptions" .root | fromYaml }}
      - { name: {{ $name }}, value: {{ quote $value }} }
      {{- end }}
      {{- if ($values.auth).existingSecret }}
      - {{ include "quorate.tokenVariable" .root }}
      {{- end }}
    resources:
      requests: { cpu: 10m, memory: 128Mi }
      limits: { memory: 256Mi }
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: { drop: [ALL] }
{{- with $tlsSecret }}
    volumeMounts:
      - { name: tls, mountPath: /tls, readOnly: true }
volumes:
  - name: tls
    secret: { secretName: {{ quote . }}, defaultMode: 0440 }
{{- end }}
{{- with $values.pod }}
{{ toYaml . }}
{{- end }}
{{- end }}
