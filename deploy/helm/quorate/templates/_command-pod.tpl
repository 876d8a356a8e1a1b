{{- /*
The spec of a pod that runs `quorate` with `args` against the cluster, or else the shell script `script`. `retries` restarts it until it
succeeds, `env` adds variables, and `account` gives the pod access to the Kubernetes API.
*/}}
{{- define "quorate.commandPod" -}}
{{- $values := .root.Values }}
{{- $tlsSecret := $values.tlsSecret | default ($values.tls).clientSecret -}}
restartPolicy: {{ if .retries }}OnFailure{{ else }}Never{{ end }}
automountServiceAccountToken: {{ not (empty .account) }}
{{- with .account }}
serviceAccountName: {{ . }}
{{- end }}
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
    {{- if .script }}
    command: [sh, -c]
    args:
      - | {{- .script | nindent 8 }}
    {{- else }}
    args: {{ toJson .args }}
    {{- end }}
    env:
      {{- range .env }}
      - {{ toJson . }}
      {{- end }}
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
{{- with omit ($values.pod | default dict) (ternary "" "serviceAccountName" (empty .account)) }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* Follows a command in a script. If authentication was turned on without telling the chart, the command cannot run, and is skipped. */}}
{{- define "quorate.unlessUnauthenticated" -}}
{{- if not (.Values.auth).existingSecret }} || { [ $? = 8 ] && echo "skipped: set auth.existingSecret"; }{{ end }}
{{- end }}
