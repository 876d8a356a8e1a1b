import type { JsonObject } from "@bufbuild/protobuf";
import { eachLimited } from "@quorate/common/recipes/each-limited";
import { parseSequentialPath } from "@quorate/common/recipes/lock-queues";
import { indicatesService, parseInstance, servicesRoot } from "@quorate/common/recipes/service-instances";
import { LeaseService } from "@quorate/proto";
import { pathOf } from "../../operations/path.js";
import type { Entry } from "../../state-machine/index.js";
import { type Reader, valueText } from "./console-client.js";
import { type Child, directoryOf, findDirectories, nameOf } from "./directories.js";
import { textIn } from "./json-request.js";

/**
 * Maximum instances returned per service, and maximum keys read to decide whether a directory is a service.
 */
const INSTANCES_MAX = 1_000;
const SAMPLED_KEYS = 3;
/**
 * Maximum leases, and keys per lease, inspected to find services that are nested too deeply for the directory
 * search.
 */
const LEASES_MAX = 100;
const LEASE_KEYS_MAX = 10;

type Candidate = Pick<Child, "path" | "isKey" | "isLeased">;

/**
 * Finds the services at and below `path`, each with the instances that the SDK's `discover` returns. With
 * `exact`, `path` itself counts as a service, whatever its keys look like.
 */
export async function services(request: JsonObject, reader: Reader): Promise<JsonObject> {
  const root = textIn(request.path, "path");
  const found = new Map<string, JsonObject>();
  const examine = async (path: string, children: readonly Candidate[]): Promise<undefined> => {
    if (found.has(path)) return undefined;
    const isConventional = `${path}/`.startsWith(`${servicesRoot}/`);
    const candidates = children.filter(
      (child) =>
        (isConventional ? child.isKey : child.isLeased) && parseSequentialPath(child.path) === undefined,
    );
    let isService = request.exact === true && path === root;
    for (const { path: key, isLeased } of candidates.slice(0, SAMPLED_KEYS)) {
      isService ||= indicatesService(key, isLeased, valueText(await reader.get(key)));
    }
    if (!isService) return undefined;
    const { nodes, more } = await reader.list(path, { limit: INSTANCES_MAX, uncounted: true });
    const instances = nodes.flatMap(({ entry }) => (entry === undefined ? [] : instanceIn(entry)));
    if (instances.length > 0) found.set(path, { path, instances, more });
    // Services can be nested, so the search continues below this one.
    return undefined;
  };
  const { isAll } = await findDirectories(root, reader, examine);
  if (isAll !== true && root === "/") {
    await findDirectories(servicesRoot, reader, examine);
    // Listing leases fails without a quorum. That can be ignored, because the response is already marked as
    // possibly incomplete.
    for (const path of await leasedPaths(reader).catch(() => [])) {
      await examine(directoryOf(path), [{ path, isKey: true, isLeased: true }]);
    }
  }
  return { found: [...found.values()], isAll: isAll === true };
}

async function leasedPaths(reader: Reader): Promise<string[]> {
  const { leases } = await reader.call(LeaseService.method.leases, { limit: BigInt(LEASES_MAX) });
  const states = await eachLimited(leases, ({ leaseId }) =>
    reader.call(LeaseService.method.timeToLive, { leaseId, keys: true, limit: BigInt(LEASE_KEYS_MAX) }),
  );
  return states.flatMap(({ paths }) => paths).filter((path) => path.startsWith("/"));
}

function instanceIn(entry: Entry): JsonObject[] {
  const instance = parseInstance(valueText(entry));
  if (instance === undefined) return [];
  return [{ ...instance, id: nameOf(pathOf(entry.key)), leaseId: String(entry.lease) }];
}
