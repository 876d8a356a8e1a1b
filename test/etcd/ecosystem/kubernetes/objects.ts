/** Returns the API path of a namespace's ConfigMaps. */
export const configMaps = (namespace: string): string => `/api/v1/namespaces/${namespace}/configmaps`;

export function configMap(name: string, data: Readonly<Record<string, string>>): object {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data };
}

/** A fake node that reports itself ready, so that pods are bound to it. */
export const readyNode = {
  status: {
    capacity: { cpu: "64", memory: "64Gi", pods: "110" },
    allocatable: { cpu: "64", memory: "64Gi", pods: "110" },
    conditions: [
      {
        ...{ type: "Ready", status: "True", reason: "Trial", message: "there is no machine" },
        lastHeartbeatTime: "2099-01-01T00:00:00Z",
        lastTransitionTime: "2026-01-01T00:00:00Z",
      },
    ],
  },
};

export function deployment(name: string, replicas: number): object {
  const labels = { app: name };
  const containers = [{ name: "none", image: "none" }];
  const template = { metadata: { labels }, spec: { tolerations: [{ operator: "Exists" }], containers } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec };
}
