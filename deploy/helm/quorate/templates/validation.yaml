{{- $name := include "quorate.fullname" . }}
{{- $founders := int .Values.founders }}
{{- $replicas := include "quorate.replicas" . | int }}
{{- if le (mul 2 $replicas) $founders }}
{{- fail (printf "replicas=%d is not a quorum of founders=%d: raise replicas, or install a new cluster with fewer founders" $replicas $founders) }}
{{- end }}
{{- if and .Release.IsInstall (lt $replicas $founders) }}
{{- fail (printf "a new cluster needs all its founders: replicas=%d must be at least founders=%d" $replicas $founders) }}
{{- end }}
{{- if and (gt $replicas $founders) (eq "off" ((.Values.options).QUORATE_AUTO_REPLACE | default "on" | lower)) }}
{{- fail "nodes that are not founders join through QUORATE_AUTO_REPLACE: do not turn it off with more replicas than founders" }}
{{- end }}

{{- if and .Values.leaderZone (hasKey (.Values.options | default dict) "QUORATE_LEADER_PRIORITY") }}
{{- fail "options.QUORATE_LEADER_PRIORITY gives every node the same priority, so leaderZone would have no effect: remove one of them" }}
{{- end }}

{{- $tls := .Values.tls | default dict }}
{{- if and .Values.tlsSecret (or $tls.clientSecret $tls.peerSecret) }}
{{- fail "use either tlsSecret, or tls.clientSecret and tls.peerSecret" }}
{{- end }}
{{- if and $tls.requireClientCertificates (not $tls.clientSecret) }}
{{- fail "tls.requireClientCertificates needs tls.clientSecret" }}
{{- end }}
{{- if not (or .Values.tlsSecret (and (include "quorate.clientSecret" .) (include "quorate.peerSecret" .)) (include "quorate.isInsecure" .)) }}
{{- fail "without TLS for the nodes and their clients, anyone on the network could read and change all data. To run such a cluster, as behind a service mesh, or to upgrade one, set insecure=true. Otherwise set tls.clientSecret, tls.peerSecret and auth.existingSecret: only `helm install` generates them, and only without any tls value. See the chart's README" }}
{{- end }}

{{- if .Release.IsUpgrade }}
{{- with (lookup "v1" "ConfigMap" .Release.Namespace $name).data }}
{{- if ne .QUORATE_CLUSTER_TOKEN $.Values.clusterToken }}
{{- fail (printf "clusterToken identifies the cluster, and must stay %q" .QUORATE_CLUSTER_TOKEN) }}
{{- end }}
{{- $installed := splitList "," .QUORATE_ENDPOINTS | len }}
{{- if ne $installed $founders }}
{{- fail (printf "founders identifies the cluster, and must stay %d: to scale it, set replicas" $installed) }}
{{- end }}

{{- end }}
{{- end }}
