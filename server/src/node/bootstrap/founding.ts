import type { ServerOptions } from "../../options/server-options.ts";
import { type DataDirectory, retiredDataIn } from "../../storage/data-directory.ts";

/**
 * Returns why a founding member with an empty directory must not form a new cluster; undefined if it may. A
 * second cluster would serve an empty store, with fencing tokens that start again.
 */
export function foundingObstacle(
  { initialClusterState }: Pick<ServerOptions, "initialClusterState">,
  directory: Pick<DataDirectory, "path">,
): string | undefined {
  if (initialClusterState === "existing")
    return "--initial-cluster-state existing forbids a new cluster (`new` allows one)";
  const retired = retiredDataIn(directory.path);
  return retired && `it forms no new cluster while ${retired} holds the data of a member`;
}
