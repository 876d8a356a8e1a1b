// The names of the folders and files that `quorate init` writes, besides those of `quorate cert`.

/** The administrator's folder, next to those of the nodes. */
export const ADMIN_FOLDER = "admin";
/** In the administrator's folder: what later runs of `init` need to know about the cluster. */
export const PLAN_FILE = "cluster.json";
/** In the administrator's folder: a context with the first administrator's token. */
export const CONTEXTS_FILE = "contexts.json";
/** In every folder: the first administrator's token. */
export const ROOT_TOKEN_FILE = "root-token";
/** In a node's folder: its options. */
export const CONFIGURATION_FILE = "quorate.yaml";
/** In a node's folder: its data directory, unless it runs under systemd or in a container. */
export const DATA_FOLDER = "data";
/** In a node's folder: the environment file that the systemd unit reads. */
export const ENVIRONMENT_FILE = "quorate.env";
