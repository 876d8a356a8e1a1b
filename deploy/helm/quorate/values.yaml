# The name of all resources. Defaults to the name of the release, or to RELEASE-quorate in a subchart. Never change it after installing.
fullnameOverride: ""

image:
  repository: quorate
  # Defaults to the chart's version.
  tag: ""
  pullPolicy: IfNotPresent

# The number of founding members, 3 or 5. It identifies the cluster, so never change it. To grow the cluster, use `replicas`.
founders: 3
# The number of nodes; 0 means `founders`. When it changes, `helm upgrade` adds or removes the members.
replicas: 0

clusterToken: quorate

# Whether nodes with empty volumes wait once the cluster has formed, instead of forming a new, empty one. A job records this in a ConfigMap,
# for which the chart creates a Role. Without permission to create roles, set this to false, and after the first start add
# QUORATE_INITIAL_CLUSTER_STATE: existing to `options`.
foundOnce: true

# An upgrade is refused if its first restart would end the quorum. To upgrade anyway, set this to the revision that the error names.
allowOutageInRevision: 0

# Additional server options, as environment variables: QUORATE_HISTORY_KEPT_MS: "3600000". Quote the values, because Helm reformats large
# numbers. OpenTelemetry's variables enable tracing.
# The console is off, because its port has no TLS. To use it through `kubectl port-forward`, set QUORATE_CONSOLE: "on" here.
options: {}

# Memory for each node.
memoryMebibytes: 2048
# The store limit. 0 derives one that suits small values: a third of the memory above 512 MiB, and at least an eighth of the memory.
# Values above 1 KiB stay on disk, so a store of those may exceed the memory: see "Memory" in docs/production.md, and raise storage.size.
storeMebibytes: 0
cpu: 500m
# Overrides the requests and limits that follow from `cpu` and `memoryMebibytes`. The heap and store limits follow limits.memory.
resources: {}

storage:
  size: 10Gi
  # Defaults to the cluster's default storage class.
  className: ""

# Whether each node must run on a different machine. Otherwise one machine's failure can stop the whole cluster.
machinesApart: true
# Whether the nodes must be spread evenly over at least three zones. Otherwise the spread is only a preference. Set it when you install:
# a zonal volume keeps its pod in its zone. See docs/zones.md.
zonesApart: false
# The zone in which the leader should be. Pods know their zone on Kubernetes 1.35 and later.
leaderZone: ""
# The affinity of the nodes' pods. The rule of `machinesApart` is added to it.
affinity: {}
# Spread constraints for the nodes' pods. One for topology.kubernetes.io/zone replaces the chart's own. labelSelector defaults to the nodes.
topologySpreadConstraints: []

# A CronJob that uploads backups with rclone. See "Object storage" in docs/backup.md.
backup:
  # A secret with the file rclone.conf, which defines the remote `backups`. Without it, there is no CronJob.
  existingSecret: ""
  # Defaults to every six hours.
  schedule: ""
  # Defaults to a fixed version of docker.io/rclone/rclone.
  image: ""

# Additional volumes, for example for backups:
# - volume: { name: backups, persistentVolumeClaim: { claimName: backups } }
#   mount: { name: backups, mountPath: /backups }
mounts: []
# Additional pod settings: imagePullSecrets, nodeSelector, priorityClassName, serviceAccountName, tolerations.
pod: {}
podAnnotations: {}
podLabels: {}
# The pods of jobs and of `helm test` take the three values above, the node affinity, and `resources` with less CPU and memory. These
# override them, for example to turn off a sidecar that would keep a job from finishing.
jobs:
  resources: {}
  podAnnotations: {}
  podLabels: {}

# Whether the nodes may run without TLS or authentication. The chart then generates neither, and anyone who can reach the nodes can read and
# change all data.
insecure: false

# Secrets of type kubernetes.io/tls with tls.crt, tls.key and ca.crt, as cert-manager writes them. Without any, `helm install` generates
# both. See README.md.
tls:
  clientSecret: ""
  # From a CA that signs nothing else.
  peerSecret: ""
  # Whether clients must present a certificate from the CA of clientSecret.
  requireClientCertificates: false

# A secret with an administrator's token (`openssl rand -hex 32`). In a cluster without users, it turns authentication on and becomes the
# token of root. Scaling and `helm test` use it. Without it or client certificates, `helm install` generates one.
auth:
  existingSecret: ""
  key: token

# Instead of `tls`: one secret with the files that `quorate cert` creates, for mutual TLS with revocation lists: ca.crt, ca.crl, quorate.crt,
# quorate.key, peer-ca.crt, peer-ca.crl, quorate-peer.crt and quorate-peer.key.
tlsSecret: ""

# Whether the nodes also serve the etcd API, on port 7403, with the certificates and users of the client port.
etcd: false

# For the Prometheus operator.
podMonitor: false
# With options.QUORATE_HTTP_TLS_CERT, overrides fields of the PodMonitor's tlsConfig, which trusts the CA of the client port.
podMonitorTls: {}
