// The public API. Everything else is internal.
export { startCluster, type TestCluster, type TestClusterOptions } from "./cluster.ts";
