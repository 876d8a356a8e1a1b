# Nodes read this at startup: run `kubectl rollout restart statefulset quorate` after a change. You can set any server option here, as
# QUORATE_<NAME>.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate
data:
  # The founding members identify the cluster. Do not change this when you add or remove nodes.
  QUORATE_INITIAL_CLUSTER: quorate-0=quorate-0.quorate-peers:7401,quorate-1=quorate-1.quorate-peers:7401,quorate-2=quorate-2.quorate-peers:7401
  QUORATE_CLUSTER_TOKEN: quorate
  # The HTTP port is open to probes and Prometheus, so it must not serve keys. Set "on" or "read-only" after `quorate auth enable`.
  QUORATE_CONSOLE: "off"
  # For `kubectl exec quorate-0 -- quorate status`.
  QUORATE_ENDPOINTS: quorate-0.quorate-peers:7400,quorate-1.quorate-peers:7400,quorate-2.quorate-peers:7400
  # Keep these two in proportion to the memory limit in nodes.yaml. Small keys take up to seven times their accounted size, so the store
  # gets an eighth of the memory. A full store then rejects puts before the node runs out of memory.
  QUORATE_SPACE_BYTES_MAX: "268435456"
  NODE_OPTIONS: --max-old-space-size=1536
