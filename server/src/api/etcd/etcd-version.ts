/**
 * The etcd version that this API reports. Clients enable features based on it, such as Kubernetes' watch
 * progress requests. With `RejectOldCluster`, etcd's Go client accepts no server that is more than one minor
 * version older than itself.
 */
export const ETCD_VERSION = "3.7.1";

/** The cluster and storage version. As in etcd, its patch number is 0. */
export const ETCD_CLUSTER_VERSION = ETCD_VERSION.replace(/\d+$/, "0");
