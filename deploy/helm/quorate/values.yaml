image:
  repository: quorate
  # Defaults to the chart's version.
  tag: ""
  pullPolicy: IfNotPresent

# The number of founding members, 3 or 5. It identifies the cluster, so never change it. To grow the cluster, use `replicas`.
founders: 3
# The number of running nodes; 0 means `founders`. Run `quorate member add` before you raise it, and `quorate member remove` before you
# lower it. After `kubectl scale`, set the new number here, or the next upgrade stops the added nodes.
replicas: 0

clusterToken: quorate

# Additional server options, as environment variables: QUORATE_HISTORY_KEPT_MS: "3600000". Quote the values, because Helm reformats large
# numbers. OpenTelemetry's variables enable tracing.
# The console is off, because its port is open to probes and Prometheus. After `quorate auth enable`, set QUORATE_CONSOLE: "on" here.
options: {}

# Memory for each node.
memoryMebibytes: 2048
# The store limit. 0 derives one that suits small values: a third of the memory above 512 MiB, and at least an eighth of the memory.
# Values above 1 KiB stay on disk, so a store of those may exceed the memory: see "Memory" in docs/deployment.md, and raise storage.size.
storeMebibytes: 0
cpu: 500m

storage:
  size: 10Gi
  # Defaults to the cluster's default storage class.
  className: ""

# Whether each node must run on a different machine. Otherwise one machine's failure can stop the whole cluster.
machinesApart: true

# Additional volumes, for example for backups:
# - volume: { name: backups, persistentVolumeClaim: { claimName: backups } }
#   mount: { name: backups, mountPath: /backups }
mounts: []
# Additional pod settings: imagePullSecrets, nodeSelector, priorityClassName, serviceAccountName, tolerations.
pod: {}

# A secret with the files that `quorate cert` creates: ca.crt, ca.crl, quorate.crt, quorate.key, peer-ca.crt, peer-ca.crl, quorate-peer.crt
# and quorate-peer.key. Without it, anyone who can reach the nodes can read and change all data.
tlsSecret: ""

# Whether the nodes also serve the etcd API, on port 7403, with the certificates and users of the client port.
etcd: false

# For the Prometheus operator.
podMonitor: false
