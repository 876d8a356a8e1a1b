/**
 * The version of etcd whose API this is. Clients turn features on by it, such as Kubernetes its requests for
 * progress.
 */
export const ETCD_VERSION = "3.5.30";
