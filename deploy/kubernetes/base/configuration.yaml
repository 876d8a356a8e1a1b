# Read by a node when it starts: `kubectl rollout restart statefulset quorate` after a change. Any option of the server may stand
# here, as QUORATE_ and its name.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate
data:
  # Who founds the cluster. It is its identity: leave it as it is when nodes are added or removed later.
  QUORATE_INITIAL_CLUSTER: quorate-0=quorate-0.quorate-peers:7401,quorate-1=quorate-1.quorate-peers:7401,quorate-2=quorate-2.quorate-peers:7401
  QUORATE_CLUSTER_TOKEN: quorate
  # The HTTP port is open to probes and Prometheus, so it must not serve keys. Set "on" or "read-only" after `quorate auth enable`.
  QUORATE_CONSOLE: "off"
  # For `kubectl exec quorate-0 -- quorate status`.
  QUORATE_ENDPOINTS: quorate-0.quorate-peers:7400,quorate-1.quorate-peers:7400,quorate-2.quorate-peers:7400
  # These two follow the memory limit of nodes.yaml. Small keys take up to seven times the space that they count, so that gets an
  # eighth: a store that is full refuses puts, before the node is killed for the memory that it takes.
  QUORATE_SPACE_BYTES_MAX: "268435456"
  NODE_OPTIONS: --max-old-space-size=1536
