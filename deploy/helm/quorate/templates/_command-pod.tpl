{{- /*
The spec of a pod that runs `quorate` with `args` against the cluster, or else the shell script `script`. `retries` restarts it until it
succeeds, `state` maps variables to keys of the state ConfigMap, and `account` gives the pod access to the Kubernetes API.
*/}}
{{- define "quorate.commandPod" -}}
{{- $values := .root.Values }}
{{- $tlsSecret := include "quorate.clientSecret" .root -}}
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
      {{- range $variable, $key := .state }}
      - name: {{ $variable }}
        valueFrom: { configMapKeyRef: { name: {{ include "quorate.fullname" $.root }}-state, key: {{ $key }}, optional: true } }
      {{- end }}
      - { name: QUORATE_TIMEOUT, value: 45s }
      {{- range $name, $value := include "quorate.clientOptions" .root | fromYaml }}
      - { name: {{ $name }}, value: {{ quote $value }} }
      {{- end }}
      {{- if include "quorate.tokenSecret" .root }}
      - {{ include "quorate.tokenVariable" .root }}
      {{- end }}
    resources: {{- include "quorate.commandResources" .root | nindent 6 }}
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
{{- with ($values.affinity).nodeAffinity }}
affinity: { nodeAffinity: {{ toJson . }} }
{{- end }}
{{- with omit ($values.pod | default dict) (ternary "" "serviceAccountName" (empty .account)) }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* A quota rejects a pod that omits a resource, so such a pod names all that the nodes name, with less CPU and memory. */}}
{{- define "quorate.commandResources" -}}
{{- $small := dict "requests" (dict "cpu" "10m" "memory" "128Mi") "limits" (dict "memory" "256Mi") }}
{{- with ((.Values.resources).limits).cpu }}
{{- $millicores := mulf (toString . | trimSuffix "m") (toString . | hasSuffix "m" | ternary 1 1000) }}
{{- $_ := set $small.limits "cpu" (printf "%dm" (min $millicores 500)) }}
{{- end }}
{{- mergeOverwrite (.Values.resources | default dict | deepCopy) $small ((.Values.jobs).resources | default dict) | toYaml }}
{{- end }}

{{- /*
The labels and annotations of such a pod, with `annotations` added. The nodes' selector must not match it. A sidecar can keep it from
finishing, so it inherits an injector's switch only if that is off. It adds none: a namespace's mesh may be its only way to the nodes.
*/}}
{{- define "quorate.commandMetadata" -}}
{{- $values := .root.Values }}
{{- $labels := $values.podLabels | default dict | deepCopy }}
{{- $annotations := $values.podAnnotations | default dict | deepCopy }}
{{- range $inherited := list $labels $annotations }}
{{- range keys $inherited }}
{{- $isSwitch := regexMatch "inject(ion)?$|^istio.io/rev$|^dapr.io/enabled$" . }}
{{- if and $isSwitch (not (has (get $inherited . | toString | lower) (list "false" "disabled" "off" "no" "n"))) }}{{ $_ := unset $inherited . }}{{ end }}
{{- end }}
{{- end }}
{{- $labels = mergeOverwrite $labels (($values.jobs).podLabels | default dict) }}
{{- if eq "quorate" (get $labels "app.kubernetes.io/name") }}{{ $_ := set $labels "app.kubernetes.io/name" "quorate-job" }}{{ end -}}
labels: {{ toJson $labels }}
annotations: {{ mergeOverwrite $annotations (($values.jobs).podAnnotations | default dict) (.annotations | default dict) | toJson }}
{{- end }}

{{- define "quorate.testMetadata" -}}
{{- include "quorate.commandMetadata" (dict "root" . "annotations" (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation")) }}
{{- end }}

{{- define "quorate.foundOnceWarning" -}}
WARNING: foundOnce is not in effect, because the reconcile job has not written to the Kubernetes API. Run helm upgrade once, or set options.QUORATE_INITIAL_CLUSTER_STATE=existing.
{{- end }}
