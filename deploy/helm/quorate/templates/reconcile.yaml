{{- define "quorate.reconcileScript" -}}
{{- $name := include "quorate.fullname" . -}}
# Each attempt is short, so that the next one reads $MEMBERS again.
tries=0
until quorate status >/dev/null 2>&1; do [ $((tries += 1)) -lt 30 ] || { quorate status; exit 1; }; sleep 2; done
failed=0
{{- if include "quorate.foundsOnce" . }}
account=/var/run/secrets/kubernetes.io/serviceaccount
NODE_EXTRA_CA_CERTS=$account/ca.crt TOKEN=`cat $account/token` NAMESPACE=`cat $account/namespace` node --input-type=module -e '
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, TOKEN, NAMESPACE } = process.env;
  const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
  const response = await fetch(`${server}/api/v1/namespaces/${NAMESPACE}/configmaps/{{ $name }}-state`, {
    method: "PATCH",
    headers: { authorization: `Bearer ${TOKEN}`, "content-type": "application/merge-patch+json" },
    body: JSON.stringify({ data: { initialClusterState: "existing" } }),
  });
  if (!response.ok) throw new Error(await response.text());
  console.log("recorded that the cluster has formed");' || failed=1
{{- end }}
quorate member scale {{ $name }} "$MEMBERS"{{ include "quorate.unlessUnauthenticated" . }} && exit $failed
{{- end }}

{{- $name := include "quorate.fullname" . }}
{{- $replicas := include "quorate.replicas" . }}
{{- $ownAccount := (.Values.pod).serviceAccountName }}
{{- $account := and (include "quorate.foundsOnce" .) ($ownAccount | default (printf "%s-reconcile" $name)) }}
{{- $members := dict "name" "MEMBERS" "valueFrom" (dict "configMapKeyRef" (dict "name" (printf "%s-state" $name) "key" "members")) }}
{{- $pod := include "quorate.commandPod" (dict "root" . "script" (include "quorate.reconcileScript" .) "retries" true "env" (list $members) "account" $account) }}
# The job below adds `initialClusterState: existing` once the cluster has formed. Upgrades keep that key, and `helm uninstall` deletes it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-state
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  members: {{ quote $replicas }}
---
# Makes the members match `replicas` after every installation and upgrade. It is not a hook, so it neither delays nor fails them.
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A job cannot be changed or run again, so each revision has its own. The name must fit a label. */}}
  name: {{ trunc 47 $name | trimSuffix "-" }}-reconcile-{{ print $name $pod $replicas .Release.Revision | sha256sum | trunc 5 }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  backoffLimit: 1000
  {{- if not (include "quorate.runsHooks" .) }}
  # `kubectl apply` deletes no old jobs, and would not run this one again.
  ttlSecondsAfterFinished: 0
  {{- end }}
  template:
    spec: {{- $pod | nindent 6 }}
{{- if $account }}
{{- if not $ownAccount }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-reconcile
  labels: {{- include "quorate.labels" . | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [configmaps], resourceNames: [{{ $name }}-state], verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-reconcile
  labels: {{- include "quorate.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-reconcile }
subjects:
  - { kind: ServiceAccount, name: {{ $account }} }
{{- end }}
