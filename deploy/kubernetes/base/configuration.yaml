# Nodes read this at startup: run `kubectl rollout restart statefulset quorate` after a change. You can set any server option here, as
# QUORATE_<NAME>.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate
data:
  # The founding members identify the cluster. Do not change this when you add or remove nodes.
  QUORATE_INITIAL_CLUSTER: quorate-0=quorate-0.quorate-peers:7401,quorate-1=quorate-1.quorate-peers:7401,quorate-2=quorate-2.quorate-peers:7401
  # List the nodes that you add here, in the same form.
  QUORATE_ADDED_MEMBERS: ""
  QUORATE_CLUSTER_TOKEN: quorate
  # Set this once the cluster has formed, so that empty volumes wait instead of forming a new, empty cluster.
  # QUORATE_INITIAL_CLUSTER_STATE: existing
  # A node that has lost its volume rejoins by itself.
  QUORATE_AUTO_REPLACE: "on"
  # Without TLS, the nodes start only with these. Anyone who can reach them can then read and change all data.
  # QUORATE_INSECURE: "true"
  # QUORATE_TLS: "off"
  # The HTTP port is open to probes and Prometheus, and has no TLS. Set "on" or "read-only" after `quorate auth enable`.
  QUORATE_CONSOLE: "off"
  # For `kubectl exec quorate-0 -- quorate status`.
  QUORATE_ENDPOINTS: quorate-0.quorate-peers:7400,quorate-1.quorate-peers:7400,quorate-2.quorate-peers:7400
  # These two follow from the memory limit in nodes.yaml, for small values. A store of values above 1 KiB may be much larger: see "Memory"
  # in docs/production.md.
  QUORATE_SPACE_BYTES_MAX: "536870912"
  NODE_OPTIONS: --max-old-space-size=1536
