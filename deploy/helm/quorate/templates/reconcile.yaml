{{- define "quorate.reconcileScript" -}}
{{- $name := include "quorate.fullname" . -}}
# Each attempt is short, so that the next one reads $MEMBERS again.
tries=0
until quorate status >/dev/null 2>&1; do [ $((tries += 1)) -lt 30 ] || { quorate status; exit 1; }; sleep 2; done
failed=0
{{- if include "quorate.jobRecordsFounding" . }}
account=/var/run/secrets/kubernetes.io/serviceaccount
record() { NODE_EXTRA_CA_CERTS=$account/ca.crt TOKEN=`cat $account/token` NAMESPACE=`cat $account/namespace` node --input-type=module -e '
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, TOKEN, NAMESPACE } = process.env;
  const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
  const response = await fetch(`${server}/api/v1/namespaces/${NAMESPACE}/configmaps/{{ $name }}-state`, {
    method: "PATCH",
    signal: AbortSignal.timeout(15000),
    headers: { authorization: `Bearer ${TOKEN}`, "content-type": "application/merge-patch+json" },
    body: JSON.stringify({ data: { initialClusterState: "existing" } }),
  });
  if (!response.ok) throw new Error(await response.text());
  console.log("recorded that the cluster has formed");'; }
[ "$STATE" = existing ] || record || { sleep 5; record; } || { sleep 10; record; } || {
  echo {{ include "quorate.foundOnceWarning" . | quote }} | tee /dev/termination-log
  {{- if not (include "quorate.runsHooks" .) }}
  # No release waits for this job, and its log would be deleted if it succeeded.
  failed=1
  {{- end }}
}
{{- end }}
quorate member scale {{ $name }} "$MEMBERS"
{{- if not (include "quorate.tokenSecret" .) }} || { [ $? = 8 ] && echo "skipped: set auth.existingSecret"; }{{ end }} && exit $failed
{{- end }}

{{- $name := include "quorate.fullname" . }}
{{- $replicas := include "quorate.replicas" . }}
{{- $ownAccount := (.Values.pod).serviceAccountName }}
{{- $account := and (include "quorate.foundsOnce" .) ($ownAccount | default (printf "%s-reconcile" $name)) }}
{{- $state := dict "MEMBERS" "members" "STATE" "initialClusterState" }}
{{- $metadata := include "quorate.commandMetadata" (dict "root" .) }}
{{- $pod := include "quorate.commandPod" (dict "root" . "script" (include "quorate.reconcileScript" .) "retries" true "state" $state "account" $account) }}
# The job below adds `initialClusterState: existing` once the cluster has formed. Upgrades keep that key, and `helm uninstall` deletes it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-state
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  members: {{ quote $replicas }}
  {{- if include "quorate.hasFormed" . }}
  # Helm has a key of its own, because a rollback deletes the keys that Helm has added.
  formed: "true"
  {{- end }}
{{- if not (include "quorate.isReconciled" .) }}
---
# Makes the members match `replicas`. It is not a Helm hook, because `--wait` would first wait for the pods that it has to add.
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A job cannot be changed or run again, so each revision has its own. The name must fit a label. */}}
  name: {{ trunc 47 $name | trimSuffix "-" }}-reconcile-{{ print $name $metadata $pod $replicas .Release.Revision | sha256sum | trunc 5 }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  {{- if include "quorate.runsHooks" . }}
  # Argo CD always renders revision 1, so it must create a job of the same name anew. As a hook, a stuck job would block the next sync.
  annotations:
    argocd.argoproj.io/sync-options: Force=true,Replace=true
  {{- end }}
spec:
  backoffLimit: 1000
  {{- if not (include "quorate.runsHooks" .) }}
  # `kubectl apply` deletes no old jobs, and would not run this one again.
  ttlSecondsAfterFinished: 0
  {{- end }}
  template:
    metadata: {{- $metadata | nindent 6 }}
    spec: {{- $pod | nindent 6 }}
{{- end }}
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
