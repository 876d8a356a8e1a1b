/**
 * The etcd version that this API reports. Clients enable features based on it, such as Kubernetes' watch
 * progress requests.
 */
export const ETCD_VERSION = "3.5.30";

/** The version of the cluster and of its storage, in which etcd has 0 as the last number. */
export const ETCD_CLUSTER_VERSION = ETCD_VERSION.replace(/\d+$/, "0");
