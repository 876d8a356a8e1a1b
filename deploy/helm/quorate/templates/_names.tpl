{{- /* The members are named after the pods, so the name of an installed cluster must never change. */}}
{{- define "quorate.fullname" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride }}
{{- else if not (contains "/charts/" .Template.BasePath) }}
{{- .Release.Name }}
{{- else if eq "quorate" (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "metadata" "labels" "app.kubernetes.io/name" "") }}
{{- /* Version 0.1 used the name of the release for a subchart too. */}}
{{- .Release.Name }}
{{- else }}
{{- printf "%s-%s" .Release.Name .Chart.Name | lower | trunc 52 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{- define "quorate.labels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ include "quorate.fullname" . }}
{{- end }}

{{- define "quorate.image" -}}
{{- $tag := .Values.image.tag | default .Chart.AppVersion }}
{{- .Values.image.repository }}:{{ kindIs "string" $tag | ternary $tag (int64 $tag) }}
{{- end }}

{{- define "quorate.replicas" -}}
{{- .Values.replicas | default .Values.founders | int }}
{{- end }}

{{- /* The nodes numbered `from` up to `to`, each as `format` with its name for NODE and its host for HOST. */}}
{{- define "quorate.nodes" -}}
{{- $all := list }}
{{- range $at := untilStep (int .from) (int .to) 1 }}
{{- $node := printf "%s-%d" $.name $at }}
{{- $all = append $all ($.format | replace "NODE" $node | replace "HOST" (printf "%s.%s-peers" $node $.name)) }}
{{- end }}
{{- join "," $all }}
{{- end }}

{{- /* Not empty unless the chart is rendered without a cluster, as by `helm template`, whose hooks would become ordinary objects. */}}
{{- define "quorate.runsHooks" -}}
{{- if .Capabilities.APIVersions.Has "apps/v1/StatefulSet" }}true{{ end }}
{{- end }}

{{- /* Not empty unless `foundOnce` is false. `helm upgrade --reuse-values` adds no value that an installation lacks. */}}
{{- define "quorate.foundsOnce" -}}
{{- if ne (toString .Values.foundOnce) "false" }}true{{ end }}
{{- end }}
