/**
 * The version of etcd whose API this is. Clients turn features on by it, such as Kubernetes its requests for
 * progress.
 */
export const ETCD_VERSION = "3.5.30";

/** The version of the cluster and of its storage, in which etcd has 0 as the last number. */
export const ETCD_CLUSTER_VERSION = ETCD_VERSION.replace(/\d+$/, "0");
