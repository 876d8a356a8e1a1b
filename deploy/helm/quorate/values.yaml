image:
  repository: quorate
  # The version of the chart by default.
  tag: ""
  pullPolicy: IfNotPresent

# How many nodes found the cluster, 3 or 5. They are its identity: never change it. To grow, see `replicas`.
founders: 3
# How many nodes run; 0 for the founders alone. Before one more, `quorate member add`; before one less, `quorate member remove`. What was
# changed by `kubectl scale` must stand here before the next upgrade, which would stop the added nodes.
replicas: 0

clusterToken: quorate

# Options of the server beside those that are made here, by their environment variables, in quotes: for large numbers Helm has a spelling
# of its own. QUORATE_HISTORY_KEPT_MS: "3600000". Those of OpenTelemetry have the nodes send traces.
# The console is off, because its port is open to probes and Prometheus. After `quorate auth enable`, set QUORATE_CONSOLE: "on" here.
options: {}

# Mebibytes of each node. An eighth is for what the store counts of keys, values and history, since small keys take up to seven times that.
memoryMebibytes: 2048
cpu: 500m

storage:
  size: 10Gi
  # Kubernetes' own choice by default.
  className: ""

# Whether each node must have a machine of its own. Without, a single machine may take the whole cluster along.
machinesApart: true

# Volumes beside those that are made here, for backups, say:
# - volume: { name: backups, persistentVolumeClaim: { claimName: backups } }
#   mount: { name: backups, mountPath: /backups }
mounts: []
# More about the pods, as Kubernetes has it: imagePullSecrets, nodeSelector, priorityClassName, serviceAccountName, tolerations.
pod: {}

# A secret with ca.crt, ca.crl, quorate.crt, quorate.key, and peer-ca.crt, peer-ca.crl, quorate-peer.crt, quorate-peer.key, as `quorate cert`
# makes them.
# Without it, whoever reaches the nodes can read and change everything.
tlsSecret: ""

# For the Prometheus operator.
podMonitor: false
