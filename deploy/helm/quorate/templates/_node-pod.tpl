{{- /* The template of the nodes' pods. */}}
{{- define "quorate.nodePod" -}}
{{- $name := include "quorate.fullname" . -}}
{{- $memory := printf "%sMi" (include "quorate.memory" .) -}}
{{- $secrets := dict -}}
{{- range $volume, $secret := dict "tls" (include "quorate.clientSecret" .) "peer-tls" (include "quorate.peerSecret" .) "auth" (include "quorate.tokenSecret" .) -}}
{{- if $secret }}{{ $_ := set $secrets $volume $secret }}{{ end -}}
{{- end -}}
{{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7402" -}}
{{- if .Values.options.QUORATE_HTTP_TLS_CERT }}{{ $_ := set $scrape "prometheus.io/scheme" "https" }}{{ end -}}
metadata:
  labels: {{- merge (include "quorate.labels" . | fromYaml) (.Values.podLabels | default dict) | toYaml | nindent 4 }}
  annotations:
    {{- mergeOverwrite $scrape (.Values.podAnnotations | default dict) | toYaml | nindent 4 }}
    # Nodes read their options at startup, so a change triggers a rolling restart. Scaling does not.
    checksum/configuration: {{ print (include "quorate.options" .) (toJson .Values.options) | sha256sum }}
spec:
  automountServiceAccountToken: false
  # Otherwise Kubernetes sets variables for each service's address, and their names collide with options.
  enableServiceLinks: false
  # On SIGTERM, a node transfers leadership and disconnects its clients within about a second, so it needs no preStop hook. Never add a
  # hook that removes the member: the pod will return.
  terminationGracePeriodSeconds: 30
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  {{- with include "quorate.affinity" . }}
  affinity: {{- . | nindent 4 }}
  {{- end }}
  topologySpreadConstraints: {{- include "quorate.spread" . | nindent 4 }}
  containers:
    - name: quorate
      image: {{ include "quorate.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [server]
      envFrom: [{ configMapRef: { name: {{ $name }} } }]
      env:
        - { name: QUORATE_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
        - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
        - { name: QUORATE_CLUSTER_SCOPE, value: $(NAMESPACE) }
        - { name: QUORATE_CLIENT_ADVERTISE, value: $(QUORATE_NAME).{{ $name }}-peers.$(NAMESPACE).svc:7400 }
        {{- if not (hasKey (.Values.options | default dict) "QUORATE_ZONE") }}
        # Kubernetes 1.35 and later copy this label from the machine. Without it, the variable is empty.
        - name: QUORATE_ZONE
          valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
        {{- end }}
        {{- if include "quorate.foundsOnce" . }}
        - name: QUORATE_INITIAL_CLUSTER_STATE
          valueFrom: { configMapKeyRef: { name: {{ $name }}-state, key: initialClusterState, optional: true } }
        {{- end }}
        {{- if .Values.etcd }}
        - { name: QUORATE_ETCD_LISTEN, value: "0.0.0.0:7403" }
        - { name: QUORATE_ETCD_ADVERTISE, value: $(QUORATE_NAME).{{ $name }}-peers.$(NAMESPACE).svc:7403 }
        {{- end }}
        {{- if $secrets.auth }}
        # For `kubectl exec`. Only the file follows the secret, so commands prefer it, unless the caller changes QUORATE_TOKEN.
        - {{ include "quorate.tokenVariable" . }}
        - {{ include "quorate.tokenVariable" . | replace "name: QUORATE_TOKEN," "name: QUORATE_TOKEN_FILE_REPLACES," }}
        - { name: QUORATE_TOKEN_FILE, value: /auth/{{ include "quorate.tokenKey" . }} }
        {{- end }}
      ports:
        - { name: client, containerPort: 7400 }
        - { name: peer, containerPort: 7401 }
        - { name: http, containerPort: 7402 }
        {{- if .Values.etcd }}
        - { name: etcd, containerPort: 7403 }
        {{- end }}
      # Liveness does not depend on other nodes: restarting nodes that wait for a quorum would prevent one from forming.
      startupProbe:
        httpGet: { path: /livez, port: http{{ if .Values.options.QUORATE_HTTP_TLS_CERT }}, scheme: HTTPS{{ end }} }
        periodSeconds: 1
        failureThreshold: 300
      livenessProbe:
        httpGet: { path: /livez, port: http{{ if .Values.options.QUORATE_HTTP_TLS_CERT }}, scheme: HTTPS{{ end }} }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: { path: /readyz, port: http{{ if .Values.options.QUORATE_HTTP_TLS_CERT }}, scheme: HTTPS{{ end }} }
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 4
      # No CPU limit, because a throttled node loses its leadership.
      resources:
        {{- $resources := dict "requests" (dict "cpu" (toString .Values.cpu) "memory" $memory) "limits" (dict "memory" $memory) }}
        {{- mergeOverwrite $resources (.Values.resources | default dict) | toYaml | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        {{- range $volume, $_ := $secrets }}
        - { name: {{ $volume }}, mountPath: /{{ $volume }}, readOnly: true }
        {{- end }}
        - { name: data, mountPath: /data }
        {{- range .Values.mounts }}
        - {{ toJson .mount }}
        {{- end }}
  {{- if or $secrets .Values.mounts }}
  volumes:
    {{- range $volume, $secret := $secrets }}
    - name: {{ $volume }}
      secret: { secretName: {{ quote $secret }}, defaultMode: 0440 }
    {{- end }}
    {{- range .Values.mounts }}
    - {{ toJson .volume }}
    {{- end }}
  {{- end }}
  {{- with .Values.pod }}
  {{- range $field, $value := . }}
  {{ $field }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
{{- end }}

{{- /* An upgrade restarts the nodes if it changes this. */}}
{{- define "quorate.nodePodChecksum" -}}
{{- include "quorate.nodePod" . | fromYaml | toJson | sha256sum }}
{{- end }}
