apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-peers
  replicas: {{ .Values.replicas | default .Values.founders | int }}
  selector:
    matchLabels: {{- include "quorate.labels" . | nindent 6 }}
  # Pods start in parallel, because a new cluster needs all its members. Updates still replace one ready pod at a time.
  podManagementPolicy: Parallel
  # A volume holds a member's votes and acknowledged entries, so it is never deleted automatically.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  template:
    metadata:
      labels: {{- include "quorate.labels" . | nindent 8 }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7402"
        # Nodes read their options at startup, so a change triggers a rolling restart.
        checksum/configuration: {{ include (print $.Template.BasePath "/configuration.yaml") . | sha256sum }}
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
      # Nodes on the same machine would fail together.
      {{- if .Values.machinesApart }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "quorate.labels" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
      containers:
        - name: quorate
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [sh, -c]
          args:
            - |
              # A node that is not a founder joins after `quorate member add`. This matters only for its first start.
              case ",$QUORATE_INITIAL_CLUSTER" in
                *",$QUORATE_NAME="*) ;;
                *) unset QUORATE_INITIAL_CLUSTER; export QUORATE_JOIN={{ .Release.Name }}:7400 ;;
              esac
              exec quorate server
          envFrom: [{ configMapRef: { name: {{ .Release.Name }} } }]
          env:
            - { name: QUORATE_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: QUORATE_CLIENT_ADVERTISE, value: $(QUORATE_NAME).{{ .Release.Name }}-peers.$(NAMESPACE).svc:7400 }
            {{- if .Values.etcd }}
            - { name: QUORATE_ETCD_LISTEN, value: "0.0.0.0:7403" }
            - { name: QUORATE_ETCD_ADVERTISE, value: $(QUORATE_NAME).{{ .Release.Name }}-peers.$(NAMESPACE).svc:7403 }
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
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: { path: /livez, port: http{{ if .Values.options.QUORATE_HTTP_TLS_CERT }}, scheme: HTTPS{{ end }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http{{ if .Values.options.QUORATE_HTTP_TLS_CERT }}, scheme: HTTPS{{ end }} }
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 2
          # No CPU limit, because a throttled node loses its leadership.
          resources:
            requests: { cpu: {{ .Values.cpu }}, memory: {{ int .Values.memoryMebibytes }}Mi }
            limits: { memory: {{ int .Values.memoryMebibytes }}Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            {{- if .Values.tlsSecret }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
            - { name: data, mountPath: /data }
            {{- range .Values.mounts }}
            - {{ toJson .mount }}
            {{- end }}
      {{- if or .Values.tlsSecret .Values.mounts }}
      volumes:
        {{- if .Values.tlsSecret }}
        - name: tls
          secret: { secretName: {{ .Values.tlsSecret }}, defaultMode: 0440 }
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
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size }} }
