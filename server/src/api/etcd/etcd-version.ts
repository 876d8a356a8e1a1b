/**
 * The etcd version that this API reports. Clients enable features based on it, such as Kubernetes' watch
 * progress requests.
 */
export const ETCD_VERSION = "3.5.30";

/** The cluster and storage version. As in etcd, its patch number is 0. */
export const ETCD_CLUSTER_VERSION = ETCD_VERSION.replace(/\d+$/, "0");
